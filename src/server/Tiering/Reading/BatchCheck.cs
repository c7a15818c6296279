using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// Checks the batches of a remote segment one after the other, so that a wrong object never reaches a consumer. The checksum of a batch
/// covers neither its base offset nor its epoch, so both are compared with their neighbours and with the segment's metadata.
/// </summary>
/// <param name="nextOffset">Where the previous batch ended; -1 if that is not known.</param>
/// <param name="indexedOffset">
/// The offset of the index entry that led here, or -1. The first batch ends there; in a file of Apache Kafka 3 a later one may.
/// </param>
internal sealed class BatchCheck(RemoteSegment segment, long nextOffset, long indexedOffset = -1)
{
    /// <summary>A batch begins with its base offset and its length.</summary>
    public const int PrefixBytes = sizeof(long) + sizeof(int);

    /// <summary>Where the last accepted batch ended.</summary>
    public long NextOffset { get; private set; } = nextOffset;

    /// <summary>The offset of the index entry until a batch has ended there, and then -1.</summary>
    public long IndexedOffset { get; private set; } = indexedOffset;

    /// <summary>The size that a batch claims in its prefix.</summary>
    public static long SizeOf(ReadOnlySpan<byte> prefix) => PrefixBytes + (long)BinaryPrimitives.ReadInt32BigEndian(prefix[sizeof(long)..]);

    /// <param name="batch">The next batch.</param>
    /// <param name="following">The bytes after it: at least the next prefix, unless the segment ends.</param>
    public bool Accept(in RecordBatchView batch, ReadOnlySpan<byte> following)
    {
        bool isInPlace = batch.BaseOffset >= Math.Max(NextOffset, segment.StartOffset)
            && (IndexedOffset < 0 || batch.LastOffset <= IndexedOffset);

        // A topic that once was compacted has gaps. A base offset that is too high looks the same, until the next batch.
        bool precedesNext = batch.BaseOffset == NextOffset || following.Length < sizeof(long)
            || BinaryPrimitives.ReadInt64BigEndian(following) > batch.LastOffset;
        int epoch = segment.EpochOf(batch.LastOffset);
        bool hasEpoch = epoch < 0 || batch.PartitionLeaderEpoch == -1 || batch.PartitionLeaderEpoch == epoch;
        if (!isInPlace || !precedesNext || !hasEpoch || batch.LastOffset >= segment.NextOffset || !batch.IsCrcValid()) return false;
        NextOffset = batch.NextOffset;
        if (batch.LastOffset == IndexedOffset) IndexedOffset = -1;
        return true;
    }
}
