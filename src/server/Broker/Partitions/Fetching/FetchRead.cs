using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>One partition of a fetch: what was requested, its replica, and the result of the last read.</summary>
public struct FetchRead
{
    /// <summary>What the fetcher requested.</summary>
    public FetchedPartition Requested;

    /// <summary>The local replica, or null if <see cref="LookupError"/> is set.</summary>
    public Partition? Partition;

    /// <summary>Why there is no replica to read.</summary>
    public ErrorCode LookupError;

    /// <summary>The partition's metadata, if <see cref="LookupError"/> is NOT_LEADER_OR_FOLLOWER.</summary>
    public PartitionImage? RemotePlacement;

    /// <summary>Whether the replica has been moved away, and the client has been refused before, so that it knows the leader.</summary>
    public bool KnowsNewLeader;

    public ErrorCode Error;
    public long HighWatermark;
    public long LastStableOffset;
    public long LogStartOffset;

    /// <summary>Log bytes, in memory or still in the file; <see cref="Lease"/> keeps them valid.</summary>
    public ReadOnlyMemory<byte> Records;

    public IDisposable? Lease;

    /// <summary>When <see cref="Records"/> were accepted, if they are history for a follower; else negative.</summary>
    public long AcceptedMs;

    /// <summary>Whether that follower may replace its compacted log by this one.</summary>
    public bool IsIntact;

    /// <summary>There are records, but they are not in the page cache.</summary>
    public bool IsCold;

    /// <summary>The records are cold because they are only in the remote store.</summary>
    public bool IsRemote;

    /// <summary>Aborted transactions in <see cref="Records"/>, by first offset; null unless the fetcher reads committed data.</summary>
    public FetchResponse.AbortedTransaction[]? AbortedTransactions;

    /// <summary>Epoch up to which the fetcher's log agrees with this one, -1 unless it has to truncate (KIP-595).</summary>
    public int DivergingEpoch;

    public long DivergingEndOffset;

    /// <summary>The current leader, for NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH (KIP-951); -1 if unknown.</summary>
    public int Leader;

    public int LeaderEpoch;

    /// <summary>The preferred read replica (KIP-392); -1 if this broker serves the fetch.</summary>
    public int PreferredReplica;

    /// <summary>
    /// This follower is out of sync, and <see cref="PreferredReplica"/> is the leader. That ends no wait: while the two disagree about the
    /// ISR, the leader sends the consumer straight back, and most clients do not back off.
    /// </summary>
    public bool IsSentBack;

    /// <summary>The running total of readable bytes at the last read, for parking.</summary>
    public long ReadableBytes;

    /// <summary>What counts towards the minimum size of the fetch: the bytes that are there, up to the limit of the partition.</summary>
    public int AvailableBytes;

    /// <summary>An offset in the segment where the first read of a fetch with a minimum size began; null before.</summary>
    public long? SegmentOffset;

    /// <summary>Waiting would add nothing: the segment being read has ended, or the offset is beyond what the fetcher may read.</summary>
    public bool CannotGrow;

    public readonly FetchedPartitionResult Result =>
        new(Error != ErrorCode.None, DivergingEpoch >= 0, Records.Length, HighWatermark,
            LogStartOffset)
        { HasPreferredReadReplica = PreferredReplica >= 0 };

    /// <summary>Whether the fetch completes because of this partition, however few bytes there are.</summary>
    public readonly bool EndsWait(in FetchParameters parameters) =>
        Error != ErrorCode.None || DivergingEpoch >= 0 || (PreferredReplica >= 0 && !IsSentBack) || CannotGrow
        || (parameters.HighWatermarkDelayMs == 0 && HasNewHighWatermark(parameters))
        || (parameters.IsFollower && Requested.KnownLogStartOffset < LogStartOffset);

    public readonly bool HasNewHighWatermark(in FetchParameters parameters) => parameters.KnownHighWatermark(Requested) < HighWatermark;

    /// <summary>Discards the result of the last read; its bytes must not be used any more.</summary>
    public void Clear()
    {
        Lease?.Dispose();
        Lease = null;
        Records = default;
        AcceptedMs = -1;
        IsCold = IsRemote = IsIntact = IsSentBack = CannotGrow = false;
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
