using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// What a recovery would know after it has read a log up to a position inside a segment. It is only a shortcut: a start that finds it
/// missing, damaged or in disagreement with any other file reads the whole segment.
/// </summary>
/// <param name="BaseOffset">Of that segment.</param>
/// <param name="End">Up to here the log was on the device before the state was written.</param>
/// <param name="Largest">The largest timestamp of the segment up to there.</param>
/// <param name="Producers">From <see cref="ProducerStates.Save"/>. A snapshot would have only the last batch of each producer.</param>
internal sealed record RecoveryState(long BaseOffset, SegmentEnd End, TimeEntry Largest, ReadOnlyMemory<byte> Producers)
{
    /// <summary>Apache Kafka and earlier releases delete such a file when they load a log, before they change the log.</summary>
    public const string FileName = "recovery-state" + SegmentName.DeletedSuffix;

    private const short Version = 0;

    public int LastBatchPosition { get; init; }

    /// <summary>Of the header of the last batch, with its offset, leader epoch and CRC. It ties the state to the segment's bytes.</summary>
    public uint LastHeaderChecksum { get; init; }

    public IndexPrefix Offsets { get; init; }

    public IndexPrefix Times { get; init; }

    public IndexPrefix Transactions { get; init; }

    public static uint HeaderChecksumOf(ReadOnlySpan<byte> batch) => Crc32C.Compute(batch[..Math.Min(batch.Length, BatchHeader.BytesMax)]);

    /// <summary>Null if the content is torn, damaged or of another version.</summary>
    public static RecoveryState? Parse(byte[]? content)
    {
        if (content is not { Length: > sizeof(uint) + sizeof(short) }) return null;
        WireReader reader = new(content);
        if (reader.ReadUInt32() != Crc32C.Compute(content.AsSpan(sizeof(uint))) || reader.ReadInt16() != Version) return null;
        return new(reader.ReadInt64(), new(reader.ReadInt64(), reader.ReadInt32()), new(reader.ReadInt64(), reader.ReadInt64()), default)
        {
            LastBatchPosition = reader.ReadInt32(),
            LastHeaderChecksum = reader.ReadUInt32(),
            Offsets = new(reader.ReadInt32(), reader.ReadUInt32()),
            Times = new(reader.ReadInt32(), reader.ReadUInt32()),
            Transactions = new(reader.ReadInt32(), reader.ReadUInt32()),
            Producers = content.AsMemory(reader.Position),
        };
    }

    /// <summary>What precedes <see cref="Producers"/> in the file. Those may be too large to be copied.</summary>
    public byte[] HeadBytes()
    {
        using WireBuffer buffer = new();
        buffer.WriteUInt32(0);
        buffer.WriteInt16(Version);
        buffer.WriteInt64(BaseOffset);
        buffer.WriteInt64(End.NextOffset);
        buffer.WriteInt32(End.SizeBytes);
        buffer.WriteInt64(Largest.TimestampMs);
        buffer.WriteInt64(Largest.Offset);
        buffer.WriteInt32(LastBatchPosition);
        buffer.WriteUInt32(LastHeaderChecksum);
        foreach (IndexPrefix index in (ReadOnlySpan<IndexPrefix>)[Offsets, Times, Transactions])
        {
            buffer.WriteInt32(index.Count);
            buffer.WriteUInt32(index.Checksum);
        }

        byte[] head = buffer.ToArray();
        BinaryPrimitives.WriteUInt32BigEndian(head, Crc32C.Append(Crc32C.Compute(head.AsSpan(sizeof(uint))), Producers.Span));
        return head;
    }
}
