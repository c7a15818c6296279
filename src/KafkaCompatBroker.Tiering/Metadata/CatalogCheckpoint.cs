using System.Buffers.Binary;
using KafkaCompatBroker.Coordination.Tiering;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tiering.Metadata;

/// <summary>
/// A <see cref="RemoteCatalog"/> as a file, so that a start does not read the whole topic. It is only a shortcut: one that is damaged or
/// belongs to another topic id is ignored. Kafka ignores files in the root of a log directory.
/// </summary>
internal static class CatalogCheckpoint
{
    private const int Version = 0;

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
        foreach ((TopicIdPartition id, RemoteSegments segments) in catalog.Partitions)
        {
            Write(writer, id.TopicId);
            writer.Write(id.Partition);
            writer.Write(segments.Topic);
            writer.Write(segments.DeletedEndOffset);
            writer.Write(segments.All.Count);
            foreach (RemoteSegment segment in segments.All)
            {
                byte[] record = RemoteLogRecords.Write(segment.ToRecord(topic: "", default));
                writer.Write(record.Length);
                writer.Write(record);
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
        if (reader.ReadUInt32() != Crc32C.Compute(bytes.AsSpan(sizeof(uint))) || reader.ReadInt32() != Version
            || ReadId(reader) != metadataTopicId)
        {
            return null;
        }

        RemoteCatalog catalog = new() { NextOffset = reader.ReadInt64(), LastEpoch = reader.ReadInt32() };
        while (reader.BaseStream.Position < bytes.Length)
        {
            RemoteSegments segments = catalog.GetOrAdd(new(ReadId(reader), reader.ReadInt32()), reader.ReadString());
            segments.DeletedEndOffset = reader.ReadInt64();
            for (int left = reader.ReadInt32(); left > 0; left--)
            {
                segments.Add(RemoteSegment.Of((RemoteLogSegmentMetadataRecord)RemoteLogRecords.Read(reader.ReadBytes(reader.ReadInt32()))));
            }
        }

        return catalog;
    }

    private static void Write(BinaryWriter writer, Uuid id)
    {
        writer.Write(id.High);
        writer.Write(id.Low);
    }

    private static Uuid ReadId(BinaryReader reader) => new(reader.ReadUInt64(), reader.ReadUInt64());
}
