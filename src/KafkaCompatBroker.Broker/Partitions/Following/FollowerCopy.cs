using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Broker.Partitions.Following;

/// <summary>
/// A replica of this broker while it follows in one leader epoch: takes the leader's batches as they are, or cuts what the leader does not
/// have. Every change is made under the partition's write lock, and not at all once the metadata log says something newer.
/// </summary>
internal sealed class FollowerCopy(Partition partition, int leaderId, int leaderEpoch, ReplicationThrottle throttle)
    : FollowingReplica(new(partition.TopicId, partition.Name.Partition), partition.Name.Topic, leaderEpoch)
{
    private volatile bool _hasCaughtUp;
    private volatile bool _isRetired;

    public Partition Partition { get; } = partition;

    public int LeaderId { get; } = leaderId;

    /// <summary>Committed records that it lacked after the last answer of its leader.</summary>
    public long Lag { get; private set; }

    public override FollowerPosition Position => Partition.Position;

    /// <summary>
    /// A fetch tells the leader what the copy holds, and may add it to the ISR. The throttle spares a copy that has all that is
    /// committed: it would leave the ISR.
    /// </summary>
    public override bool IsHeldBack =>
        !Partition.IsReadyToFetch || (!_hasCaughtUp && Partition.Throttled.HasFlag(ThrottledRoles.Follower) && throttle.IsExceeded);

    /// <summary>Changes nothing any more from the next change on: another object may copy the same replica in the same epoch.</summary>
    public void Retire() => _isRetired = true;

    /// <summary>The same replica in the same epoch, for another lane.</summary>
    public FollowerCopy Again() => new(Partition, LeaderId, LeaderEpoch, throttle);

    /// <summary>Appends the leader's batches and takes over its high watermark and its log start offset.</summary>
    /// <returns>FENCED_LEADER_EPOCH when the copy follows no more; CORRUPT_MESSAGE also when there are bytes but no batch.</returns>
    /// <exception cref="StorageException">The log directory has failed and is fenced now.</exception>
    public ErrorCode Append(FetchResponse.PartitionData answer, long nowMs, out string? reason)
    {
        ReadOnlyMemory<byte> batches = FollowerTruncation.UpToEpoch(answer.Records ?? default, LeaderEpoch);
        // The metadata log will tell this broker of the later epoch, too.
        if (batches.IsEmpty && answer.Records is { IsEmpty: false })
        {
            reason = "All of it is of a later epoch.";
            return ErrorCode.UnknownLeaderEpoch;
        }

        string? message = null;
        ErrorCode error = Follow(
            log => batches.IsEmpty ? ErrorCode.None : Append(log, batches, answer.LogStartOffset, nowMs, out message),
            new LeaderOffsets(answer.HighWatermark, answer.LogStartOffset, batches.Length));
        if (error == ErrorCode.None)
        {
            if (!batches.IsEmpty) Partition.Counts.Copied(batches.Length);
            Lag = Math.Max(0, answer.HighWatermark - Partition.Log.LogEndOffset);
            _hasCaughtUp = Lag == 0;
        }

        if (Partition.Throttled.HasFlag(ThrottledRoles.Follower))
            throttle.Count(batches.Length);
        reason = message;
        return error;
    }

    /// <summary>Cuts the copy to where its history and the leader's part (KIP-595).</summary>
    /// <returns>As of <see cref="Append"/>; OFFSET_OUT_OF_RANGE when nothing was cut though the leader says that the histories
    /// differ.</returns>
    /// <exception cref="StorageException">The log directory has failed and is fenced now.</exception>
    public ErrorCode TruncateTo(int epoch, long endOffset, long nowMs) => Follow(log =>
    {
        FollowerPosition before = new(log.LogStartOffset, log.LogEndOffset, log.LatestEpoch);
        EpochStart own = log.OffsetForEpoch(epoch);
        log.TruncateTo(FollowerTruncation.Target(epoch, endOffset, own.Epoch, own.StartOffset, log.LogEndOffset), nowMs);
        return before == new FollowerPosition(log.LogStartOffset, log.LogEndOffset, log.LatestEpoch)
            ? ErrorCode.OffsetOutOfRange : ErrorCode.None;
    });

    /// <summary>Brings the end of the copy into the leader's log.</summary>
    /// <returns>As of <see cref="TruncateTo"/>.</returns>
    /// <exception cref="StorageException">The log directory has failed and is fenced now.</exception>
    public ErrorCode MoveInside(long leaderStartOffset, long leaderEndOffset, long nowMs) => Follow(log =>
    {
        FollowerPosition before = new(log.LogStartOffset, log.LogEndOffset, log.LatestEpoch);
        long end = FollowerTruncation.EndInside(before, leaderStartOffset, leaderEndOffset, out bool startsAnew);
        if (startsAnew)
            log.TruncateFullyAndStartAt(end, nowMs);
        else
            log.TruncateTo(end, nowMs);
        return before == new FollowerPosition(log.LogStartOffset, log.LogEndOffset, log.LatestEpoch)
            ? ErrorCode.OffsetOutOfRange : ErrorCode.None;
    });

    private ErrorCode Follow(Func<PartitionLog, ErrorCode> change, LeaderOffsets? leader = null) =>
        Partition.Follow(LeaderEpoch, log => _isRetired ? ErrorCode.FencedLeaderEpoch : change(log), leader);

    private static ErrorCode Append(PartitionLog log, ReadOnlyMemory<byte> batches, long leaderStartOffset, long nowMs, out string? reason)
    {
        AppendOutcome outcome = log.AppendFromLeader(batches, nowMs, defersFlush: true);
        if (outcome.Error == ErrorCode.OffsetOutOfRange && log.LogEndOffset == leaderStartOffset)
        {
            // The leader's first batch overlaps the copy, which differs where the leader has deleted its epochs.
            log.TruncateFullyAndStartAt(leaderStartOffset, nowMs);
            outcome = log.AppendFromLeader(batches, nowMs, defersFlush: true);
        }

        reason = outcome.Message;
        return outcome.Error == ErrorCode.None && outcome.LastOffset < 0 ? ErrorCode.CorruptMessage : outcome.Error;
    }
}
