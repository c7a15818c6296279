using System.Buffers.Binary;
using KafkaCompatBroker.Coordination.Tiering;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// Checks the batches of a remote segment one after the other, so that a wrong object never reaches a consumer. The checksum of a batch
/// covers neither its base offset nor its epoch, so both are compared with their neighbours and with the segment's metadata.
/// </summary>
/// <param name="segment">The segment.</param>
/// <param name="nextOffset">Where the previous batch ended; -1 if that is not known.</param>
/// <param name="indexedOffset">The last offset of the first batch according to the index; -1 if there is no such entry.</param>
internal sealed class BatchCheck(RemoteSegment segment, long nextOffset, long indexedOffset = -1)
{
    /// <summary>A batch begins with its base offset and its length.</summary>
    public const int PrefixBytes = sizeof(long) + sizeof(int);

    /// <summary>Where the last accepted batch ended.</summary>
    public long NextOffset { get; private set; } = nextOffset;

    /// <summary>The size that a batch claims in its prefix.</summary>
    public static long SizeOf(ReadOnlySpan<byte> prefix) => PrefixBytes + (long)BinaryPrimitives.ReadInt32BigEndian(prefix[sizeof(long)..]);

    /// <param name="batch">The next batch.</param>
    /// <param name="following">The bytes after it: at least the next prefix, unless the segment ends.</param>
    public bool Accept(in RecordBatchView batch, ReadOnlySpan<byte> following)
    {
        bool isInPlace = NextOffset < 0 ? batch.LastOffset == indexedOffset : batch.BaseOffset >= NextOffset;

        // A topic that once was compacted has gaps. A base offset that is too high looks the same, until the next batch.
        bool precedesNext = batch.BaseOffset == NextOffset || following.Length < sizeof(long)
            || BinaryPrimitives.ReadInt64BigEndian(following) > batch.LastOffset;
        int epoch = segment.EpochOf(batch.LastOffset);
        bool hasEpoch = epoch < 0 || batch.PartitionLeaderEpoch == -1 || batch.PartitionLeaderEpoch == epoch;
        NextOffset = batch.NextOffset;
        return isInPlace && precedesNext && hasEpoch && batch.LastOffset < segment.NextOffset && batch.IsCrcValid();
    }
}
