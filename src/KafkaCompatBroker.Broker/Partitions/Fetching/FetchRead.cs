using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>One partition of a fetch: what is asked, where it is, and what the last reading found.</summary>
public struct FetchRead
{
    /// <summary>What the fetcher asks.</summary>
    public FetchedPartition Asked;

    /// <summary>The replica here, or null with <see cref="LookupError"/>.</summary>
    public Partition? Partition;

    /// <summary>Why there is no replica to read.</summary>
    public ErrorCode LookupError;

    /// <summary>For NOT_LEADER_OR_FOLLOWER in <see cref="LookupError"/>: which brokers have it.</summary>
    public PartitionImage? Elsewhere;

    public ErrorCode Error;
    public long HighWatermark;
    public long LastStableOffset;
    public long LogStartOffset;

    /// <summary>Bytes of the log, in memory or still in the file, kept there by <see cref="Lease"/>.</summary>
    public ReadOnlyMemory<byte> Records;

    public IDisposable? Lease;

    /// <summary>There are records, but on the disk only.</summary>
    public bool IsCold;

    /// <summary>Aborted transactions in <see cref="Records"/>, by first offset; null unless the fetcher reads committed data.</summary>
    public FetchResponse.AbortedTransaction[]? AbortedTransactions;

    /// <summary>Epoch up to which the fetcher's log agrees with this one, -1 unless it has to truncate (KIP-595).</summary>
    public int DivergingEpoch;

    public long DivergingEndOffset;

    /// <summary>For NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH: who leads (KIP-951); -1 when unknown.</summary>
    public int Leader;

    public int LeaderEpoch;

    /// <summary>Where the fetcher is sent instead (KIP-392), -1 when it is served here.</summary>
    public int PreferredReplica;

    /// <summary>Running total of readable bytes at the reading, for parking.</summary>
    public long ReadableBytes;

    /// <summary>What counts towards the minimum size of the fetch: the bytes that are there, up to the limit of the partition.</summary>
    public int AvailableBytes;

    /// <summary>An offset in the segment where the first read of a fetch with a minimum size began; null before.</summary>
    public long? SegmentOffset;

    /// <summary>Waiting would add nothing: the segment that is read has ended, or the offset is above what the fetcher may see.</summary>
    public bool CannotGrow;

    public readonly FetchedPartitionAnswer Answer =>
        new(Error != ErrorCode.None, DivergingEpoch >= 0, Records.Length, HighWatermark,
            LogStartOffset)
        { NamesAnotherReplica = PreferredReplica >= 0 };

    /// <summary>Whether the fetch completes because of this partition, however few bytes there are.</summary>
    public readonly bool EndsWait(in FetchParameters parameters) =>
        Error != ErrorCode.None || DivergingEpoch >= 0 || PreferredReplica >= 0 || CannotGrow
        || parameters.KnownHighWatermark(Asked) < HighWatermark || (parameters.IsFollower && Asked.KnownLogStartOffset < LogStartOffset);

    /// <summary>Forgets the last reading; its bytes must not be touched any more.</summary>
    public void Clear()
    {
        Lease?.Dispose();
        Lease = null;
        Records = default;
        IsCold = CannotGrow = false;
        AvailableBytes = 0;
        AbortedTransactions = null;
        Error = ErrorCode.None;
        HighWatermark = -1;
        LastStableOffset = -1;
        LogStartOffset = -1;
        DivergingEpoch = -1;
        DivergingEndOffset = -1;
        Leader = -1;
        LeaderEpoch = -1;
        PreferredReplica = -1;
        ReadableBytes = 0;
    }
}
