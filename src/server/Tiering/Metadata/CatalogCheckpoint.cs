using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tiering.Metadata;

/// <summary>
/// A <see cref="RemoteCatalog"/> as a file, so that a start does not read the whole topic. It is only a shortcut: one that is damaged or
/// belongs to another topic id is ignored. Kafka ignores files in the root of a log directory.
/// </summary>
internal static class CatalogCheckpoint
{
    private const int Version = 2;

    private static readonly RemoteSegment BeforeFirst = new() { Id = Uuid.Zero };

    public static string FileName(int partition) => $"remote-log-metadata-{partition}.checkpoint";

    public static byte[] ToBytes(RemoteCatalog catalog, Uuid metadataTopicId)
    {
        using MemoryStream stream = new();
        using BinaryWriter writer = new(stream);
        writer.Write(0u);
        writer.Write(Version);
        Write(writer, metadataTopicId);
        writer.Write(catalog.NextOffset);
        writer.Write(catalog.LastEpoch);
        writer.Write(catalog.HasCopyAfterMarker);
        foreach ((TopicIdPartition id, RemoteSegments segments) in catalog.Partitions)
        {
            Write(writer, id.TopicId);
            writer.Write(id.Partition);
            writer.Write(segments.Topic);
            writer.Write(segments.DeletedEndOffset);
            writer.Write(segments.All.Count);
            RemoteSegment previous = BeforeFirst;
            foreach (RemoteSegment segment in segments.All)
            {
                Write(writer, segment, previous);
                previous = segment;
            }
        }

        byte[] bytes = stream.ToArray();
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Compute(bytes.AsSpan(sizeof(uint))));
        return bytes;
    }

    public static RemoteCatalog? Parse(byte[]? bytes, Uuid metadataTopicId)
    {
        if (bytes is not { Length: > 2 * sizeof(int) }) return null;
        using BinaryReader reader = new(new MemoryStream(bytes));
        if (reader.ReadUInt32() != Crc32C.Compute(bytes.AsSpan(sizeof(uint)))) return null;
        int version = reader.ReadInt32();
        if (version is not (1 or Version) || ReadId(reader) != metadataTopicId) return null;

        RemoteCatalog catalog = new() { NextOffset = reader.ReadInt64(), LastEpoch = reader.ReadInt32() };
        catalog.HasCopyAfterMarker = version > 1 && reader.ReadBoolean();
        while (reader.BaseStream.Position < bytes.Length)
        {
            RemoteSegments segments = catalog.GetOrAdd(new(ReadId(reader), reader.ReadInt32()), reader.ReadString());
            segments.DeletedEndOffset = reader.ReadInt64();
            int count = reader.ReadInt32();
            segments.Reserve(count);
            for (RemoteSegment previous = BeforeFirst; count > 0; count--) segments.Add(previous = ReadSegment(reader, previous));
        }

        return catalog;
    }

    // Offsets and times are stored as differences, which are short. The whole file is in memory while it is read or written.
    private static void Write(BinaryWriter writer, RemoteSegment segment, RemoteSegment previous)
    {
        writer.Write7BitEncodedInt64(segment.StartOffset - previous.StartOffset);
        writer.Write7BitEncodedInt(segment.Epochs.Length);
        foreach (EpochStart entry in segment.Epochs)
        {
            writer.Write7BitEncodedInt(entry.Epoch);
            writer.Write7BitEncodedInt64(entry.StartOffset - segment.StartOffset);
        }

        Write(writer, segment.Id);
        writer.Write7BitEncodedInt64(segment.NextOffset - segment.StartOffset);
        writer.Write7BitEncodedInt64(segment.MaxTimestampMs - previous.MaxTimestampMs);
        writer.Write7BitEncodedInt64(segment.StartedMs - previous.StartedMs);
        writer.Write(segment.SizeBytes);
        writer.Write7BitEncodedInt(segment.BrokerId);
        writer.Write(segment.MayHaveAbortedTransactions);
        writer.Write((sbyte)segment.State);
    }

    // It allocates only the segment. Garbage would stay in the process long after the start, and be several times the segments.
    private static RemoteSegment ReadSegment(BinaryReader reader, RemoteSegment previous)
    {
        const int StackEpochsMax = 8;
        long startOffset = previous.StartOffset + reader.Read7BitEncodedInt64();
        int count = reader.Read7BitEncodedInt();
        Span<EpochStart> epochs = count <= StackEpochsMax ? stackalloc EpochStart[count] : new EpochStart[count];
        foreach (ref EpochStart entry in epochs) entry = new(reader.Read7BitEncodedInt(), startOffset + reader.Read7BitEncodedInt64());
        return new RemoteSegment
        {
            StartOffset = startOffset,
            Epochs = epochs,
            Id = ReadId(reader),
            NextOffset = startOffset + reader.Read7BitEncodedInt64(),
            MaxTimestampMs = previous.MaxTimestampMs + reader.Read7BitEncodedInt64(),
            StartedMs = previous.StartedMs + reader.Read7BitEncodedInt64(),
            SizeBytes = reader.ReadInt32(),
            BrokerId = reader.Read7BitEncodedInt(),
            MayHaveAbortedTransactions = reader.ReadBoolean(),
            State = (RemoteSegmentState)reader.ReadSByte(),
        };
    }

    private static void Write(BinaryWriter writer, Uuid id)
    {
        writer.Write(id.High);
        writer.Write(id.Low);
    }

    private static Uuid ReadId(BinaryReader reader) => new(reader.ReadUInt64(), reader.ReadUInt64());
}
