using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Following;

/// <summary>
/// A local replica while it follows in one leader epoch. Appends the leader's batches unchanged, or truncates what the leader does not
/// have. Every change is made under the partition's write lock, and none is made once the metadata has a newer epoch.
/// </summary>
internal sealed class LocalFollower(
    Partition partition, int leaderId, int leaderEpoch, ReplicationThrottle throttle, CompactedCatchUps? catchUps = null)
    : FollowingReplica(new(partition.TopicId, partition.Name.Partition), partition.Name.Topic, leaderEpoch)
{
    private volatile bool _hasCaughtUp;
    private volatile bool _isRetired;
    private volatile bool _isRestoring;
    private string? _appendMessage;

    public Partition Partition { get; } = partition;

    public int LeaderId { get; } = leaderId;

    /// <summary>The number of committed records that the replica lacked after the last fetch response.</summary>
    public long Lag { get; private set; }

    /// <summary>Whether its last step has succeeded, so that the next success has no failure to end.</summary>
    public bool IsWorking { get; set; }

    public override FollowerPosition Position => Partition.Position;

    public override bool IsRecordingStart => Partition.Log is var log && log.RecordedStartOffset < log.LogStartOffset;

    /// <summary>
    /// A fetch reports the replica's position to the leader, which may add it to the ISR. A replica that has all committed records is not
    /// throttled, because it would drop out of the ISR. Nor is one in the ISR before its first fetch of an epoch: producers wait for it.
    /// </summary>
    public override bool IsThrottled =>
        _isRestoring || !Partition.IsReadyToFetch
        || (!_hasCaughtUp && Partition.Throttled.HasFlag(ThrottledRoles.Follower) && throttle.IsExceeded && !Partition.IsInSync);

    /// <summary>Rejects all further changes, so that another object may follow for the same replica in the same epoch.</summary>
    public void Retire() => _isRetired = true;

    /// <summary>Creates a new object for the same replica and epoch, for another fetcher.</summary>
    public LocalFollower CloneForNewFetcher() => new(Partition, LeaderId, LeaderEpoch, throttle, catchUps);

    /// <summary>Appends the leader's batches and applies its high watermark and log start offset.</summary>
    /// <returns>
    /// FENCED_LEADER_EPOCH if the replica no longer follows in this epoch, or the response is outdated. CORRUPT_MESSAGE also if the bytes
    /// contain no batch.
    /// </returns>
    /// <exception cref="StorageException">The log directory has failed and is fenced now.</exception>
    public ErrorCode Append(FetchResponse.PartitionData response, long wallClockMs, out string? reason)
    {
        ReadOnlyMemory<byte> batches = FollowerTruncation.UpToEpoch(response.Records ?? default, LeaderEpoch);
        // This broker will learn of the later epoch from the metadata log.
        if (batches.IsEmpty && response.Records is { IsEmpty: false })
        {
            reason = "All of it is of a later epoch.";
            return ErrorCode.UnknownLeaderEpoch;
        }

        _appendMessage = null;
        ErrorCode error = Partition.ChangeAsFollower(
            LeaderEpoch, static (log, call) => call.follower.Append(log, call.batches, call.response, call.wallClockMs),
            (follower: this, batches, response, wallClockMs),
            new LeaderOffsets(response.HighWatermark, response.LogStartOffset, batches.Length));
        if (error == ErrorCode.None)
        {
            if (!batches.IsEmpty) Partition.Counts.Copied(batches.Length);
            Lag = Math.Max(0, response.HighWatermark - Partition.Log.LogEndOffset);
            _hasCaughtUp = Lag == 0;
        }

        if (Partition.Throttled.HasFlag(ThrottledRoles.Follower)) throttle.Count(batches.Length);
        reason = _appendMessage;
        return error;
    }

    /// <summary>Truncates the log to the offset at which it diverges from the leader's (KIP-595).</summary>
    /// <returns>
    /// The same errors as <see cref="Append"/>; OFFSET_OUT_OF_RANGE if nothing was truncated although the leader reported a divergence.
    /// </returns>
    /// <exception cref="StorageException">The log directory has failed and is fenced now.</exception>
    public ErrorCode TruncateTo(int epoch, long endOffset, long wallClockMs) => ChangeAsFollower(log =>
    {
        FollowerPosition before = new(log.LogStartOffset, log.LogEndOffset, log.LatestEpoch);
        EpochStart own = log.OffsetForEpoch(epoch);
        log.TruncateTo(FollowerTruncation.Target(epoch, endOffset, own.Epoch, own.StartOffset, log.LogEndOffset), wallClockMs);
        return before == new FollowerPosition(log.LogStartOffset, log.LogEndOffset, log.LatestEpoch)
            ? ErrorCode.OffsetOutOfRange : ErrorCode.None;
    });

    /// <summary>Truncates or resets the log so that its end offset is within the leader's range of offsets.</summary>
    /// <returns>The same errors as <see cref="TruncateTo"/>.</returns>
    /// <exception cref="StorageException">The log directory has failed and is fenced now.</exception>
    public ErrorCode TruncateToLeaderRange(long leaderStartOffset, long leaderEndOffset, long wallClockMs) => ChangeAsFollower(log =>
    {
        FollowerPosition before = new(log.LogStartOffset, log.LogEndOffset, log.LatestEpoch);
        long end = FollowerTruncation.EndInside(before, leaderStartOffset, leaderEndOffset, out bool truncatesFully);
        if (before.LastEpoch > LeaderEpoch)
        {
            // No leader has had that epoch, so a bit of it has flipped. The leader cannot say where such a log diverges.
            log.TruncateTo(log.OffsetForEpoch(LeaderEpoch).StartOffset, wallClockMs);
        }
        else if (truncatesFully)
        {
            log.TruncateFullyAndStartAt(end, wallClockMs);
        }
        else
        {
            log.TruncateTo(end, wallClockMs);
        }

        return before == new FollowerPosition(log.LogStartOffset, log.LogEndOffset, log.LatestEpoch)
            ? ErrorCode.OffsetOutOfRange : ErrorCode.None;
    });

    /// <summary>Whether a step needs <see cref="RestoreAsync"/>. An empty tiered log goes there at once, for KIP-1023.</summary>
    public bool MustRestore(FollowerStepKind step) => Partition.Log.Config.Tiering is not null
        && (step == FollowerStepKind.Restore || (step == FollowerStepKind.FindOffsets && Partition.Log.LogEndOffset == 0));

    /// <summary>Empties the log and continues after a remote segment. The replica is left out of fetches meanwhile.</summary>
    /// <returns>False if it has to be tried again.</returns>
    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public async Task<bool> RestoreAsync(Func<long> wallClockMs)
    {
        _isRestoring = true;
        try
        {
            if (await Partition.Tier!.Restore.FindFollowerStartAsync(Partition.Log, LeaderId, LeaderEpoch).WithoutHostPool()
                is not { } start)
            {
                return false;
            }

            long end = start.Head?.NextOffset ?? start.LogStartOffset;
            return ChangeAsFollower(Restart, new LeaderOffsets(end, start.LogStartOffset, CopiedBytes: 0)) == ErrorCode.None;

            ErrorCode Restart(PartitionLog log)
            {
                if (end <= log.LogEndOffset) return ErrorCode.OffsetOutOfRange;
                if (start.Head is { } head) log.RestartAfter(head, wallClockMs());
                else log.TruncateFullyAndStartAt(end, wallClockMs());
                return ErrorCode.None;
            }
        }
        finally
        {
            _isRestoring = false;
        }
    }

    private ErrorCode ChangeAsFollower(Func<PartitionLog, ErrorCode> change, LeaderOffsets? leader = null) =>
        Partition.ChangeAsFollower(LeaderEpoch, (log, run) => _isRetired ? ErrorCode.FencedLeaderEpoch : run(log), change, leader);

    private ErrorCode Append(PartitionLog log, ReadOnlyMemory<byte> batches, FetchResponse.PartitionData response, long wallClockMs)
    {
        // The previous fetcher of this replica may have finished a write after this one sent its request.
        if (_isRetired || HasMovedSinceRequest) return ErrorCode.FencedLeaderEpoch;
        if (catchUps?.TryRestart(Partition, LeaderId, batches.Span, response, wallClockMs) == true) return ErrorCode.None;
        if (batches.IsEmpty) return ErrorCode.None;

        // Apache Kafka does not tell when it accepted the records that were committed without this replica.
        long? acceptedMs = response.AcceptedMs >= 0 || log.LogEndOffset < response.HighWatermark ? response.AcceptedMs : null;
        AppendOutcome outcome = log.AppendFromLeader(batches, wallClockMs, defersFlush: true, acceptedMs);
        if (outcome.Error == ErrorCode.OffsetOutOfRange && log.LogEndOffset == response.LogStartOffset)
        {
            // The leader's first batch overlaps the local log, which diverges in a range whose epochs the leader has deleted.
            log.TruncateFullyAndStartAt(response.LogStartOffset, wallClockMs);
            outcome = log.AppendFromLeader(batches, wallClockMs, defersFlush: true, acceptedMs);
        }
        else if (outcome.Error == ErrorCode.OffsetOutOfRange && log.HasLost(log.LogEndOffset - 1, log.LogEndOffset))
        {
            // The log ends with a placeholder inside a batch that the leader still has. The next fetch gets those records instead.
            log.TruncateTo(log.LogEndOffset - 1, wallClockMs);
            return ErrorCode.None;
        }

        _appendMessage = outcome.Message;
        return outcome.Error == ErrorCode.None && outcome.LastOffset < 0 ? ErrorCode.CorruptMessage : outcome.Error;
    }
}
