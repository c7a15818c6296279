using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// What <see cref="Partition"/> and its <see cref="PartitionWriter"/> share. Everything is guarded by <see cref="Lock"/>, which is never
/// held while a disk is waited for; <see cref="Log"/> and <see cref="IsWithdrawn"/> may also be read without it.
/// </summary>
internal sealed class PartitionState(PartitionLog log, LocalReplica replica)
{
    private volatile PartitionLog _log = log;
    private volatile bool _isWithdrawn;

    public Lock Lock { get; } = new();

    public LocalReplica Replica { get; } = replica;

    public PartitionLog Log
    {
        get => _log;
        set => _log = value;
    }

    public bool IsWithdrawn
    {
        get => _isWithdrawn;
        set => _isWithdrawn = value;
    }

    /// <summary>The error of every request once the partition is deleted or the broker stops; none before.</summary>
    public ErrorCode Abandoned { get; set; }

    /// <summary>The controller has replaced this broker as the leader of every epoch up to this one.</summary>
    public int EndedLeaderEpoch { get; set; } = -1;

    /// <summary>A new leader epoch that cannot begin while a write of the old one is in progress; null nearly always.</summary>
    public DeferredAssignment? Deferred { get; set; }

    /// <summary>Whether <see cref="Replica"/> leads in an epoch that is over.</summary>
    public bool HasLostLeadership => Replica.IsLeader && (Replica.LeaderEpoch <= EndedLeaderEpoch || Deferred is not null);

    /// <summary>Why no request is served now; none when they are.</summary>
    public ErrorCode Refusal =>
        Abandoned != ErrorCode.None ? Abandoned
        : Log.IsOffline ? ErrorCode.KafkaStorageError
        : _isWithdrawn || Deferred is not null || HasLostLeadership ? ErrorCode.NotLeaderOrFollower
        : ErrorCode.None;

    /// <summary>The offsets now, and the leader unless that would send a client back to this broker in vain.</summary>
    public PartitionView View(ErrorCode error, ReadLimit limit, NearbyReader? reader = null, long offset = 0)
    {
        PartitionView view = PartitionView.Of(Replica, error, limit, reader, offset);
        return error != ErrorCode.None && HasLostLeadership ? view with { Leader = -1 } : view;
    }

    /// <summary>Gives the log the high watermark and takes its last stable offset; on a follower only writes change them.</summary>
    public void PublishLeaderOffsets()
    {
        if (Replica.IsLeader) PublishOffsets();
    }

    /// <summary>The same in any role. The caller keeps truncations out, during which the log's producer state waits for the disk.</summary>
    public void PublishOffsets()
    {
        Log.UpdateHighWatermark(Replica.HighWatermark);
        Replica.MoveLastStableOffset(Log.LastStableOffset);
    }
}

/// <summary>The newest assignment of a partition while it waits for a write to end; its task completes when it is applied.</summary>
internal sealed class DeferredAssignment() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public required PartitionAssignment Assignment { get; set; }

    public required long NowMs { get; set; }
}
