using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Replication;

/// <summary>
/// The state of one partition on this broker: role, epochs, ISR, offsets, and delayed produces and fetches. Pure and not thread-safe: the
/// broker calls it under the partition's lock, releases the lock, and then completes what <see cref="TakeReady"/> returned. Nothing here is
/// persistent; <see cref="Open"/> restores it from the log and the high watermark checkpoint.
/// </summary>
/// <param name="localId">Id of this broker.</param>
public sealed class LocalReplica(int localId)
{
    // The produces and fetches that are parked.
    private readonly WaitingLists _waits = new();

    // The progress of the followers, and the ISR proposal in flight. Only a leader uses it.
    private readonly InSyncReplicas _inSync = new(localId);

    // How many bytes each kind of reader could have read so far. A parked fetch wakes when its count changes.
    private ReadableByteCounts _readable;

    // While flush.messages requires a sync, the high watermark stays at or below this offset. Otherwise it is long.MaxValue.
    private long _syncedEndOffset = long.MaxValue;

    // The required sync is complete when the recovery point has reached this offset.
    private long _syncTargetOffset;

    // The newest assignment. Its leader epoch and its partition epoch never go back.
    private PartitionAssignment _assignment = new(-1, -1, -1, [], []);

    /// <summary><c>replica.lag.time.max.ms</c>: how long a follower may lag and stay in the ISR.</summary>
    public long LagTimeMaxMs { get; init; } = 30_000;

    /// <summary>Whether this broker leads the partition.</summary>
    public bool IsLeader { get; private set; }

    /// <summary>Whether this broker is in the ISR.</summary>
    public bool IsInSync => _assignment.Isr.Contains(localId);

    /// <summary>The assignment that was given last.</summary>
    public PartitionAssignment Assignment => _assignment;

    /// <summary>Current leader epoch, -1 before the first assignment.</summary>
    public int LeaderEpoch => _assignment.LeaderEpoch;

    /// <summary>First offset of the current leader epoch; meaningful on the leader only.</summary>
    public long EpochStartOffset { get; private set; }

    /// <summary>First offset that still exists.</summary>
    public long LogStartOffset { get; private set; }

    /// <summary>Offset of the next record.</summary>
    public long LogEndOffset { get; private set; }

    /// <summary>First offset that is not known to be on every in-sync replica.</summary>
    public long HighWatermark { get; private set; }

    /// <summary>First offset of the earliest open transaction, or the high watermark.</summary>
    public long LastStableOffset { get; private set; }

    /// <summary><c>min.insync.replicas</c>; a value above the number of replicas counts as that number.</summary>
    public int MinInSyncReplicas { get; private set; } = 1;

    /// <summary>False while a new leader has not yet learned how far its predecessor had committed (KIP-207).</summary>
    public bool IsHighWatermarkKnown => HighWatermark >= EpochStartOffset;

    /// <summary>The ISR size that a produce with acks=all requires.</summary>
    public int InSyncRequired => Math.Min(MinInSyncReplicas, Math.Max(_assignment.Replicas.Count, 1));

    /// <summary>Whether records must be flushed to disk before they count as held by this replica.</summary>
    public bool AwaitsSync => _syncedEndOffset != long.MaxValue;

    private bool HasEnoughInSync => _assignment.Isr.Count >= InSyncRequired;

    /// <inheritdoc cref="ReplicaProgress.IsJoining"/>
    /// <param name="replicaId">Broker id of the follower.</param>
    public bool IsJoining(int replicaId) => _inSync.IsJoining(replicaId);

    /// <summary>Running total of the bytes readable under a limit; see <see cref="FetchWait.SeenBytes"/>.</summary>
    /// <param name="limit">The reader's limit.</param>
    public long ReadableBytes(ReadLimit limit) => _readable.Of(limit);

    /// <summary>The first offset that a reader may not see.</summary>
    /// <param name="limit">The reader's limit.</param>
    public long EndOffset(ReadLimit limit) => limit switch
    {
        ReadLimit.HighWatermark => HighWatermark,
        ReadLimit.LastStableOffset => LastStableOffset,
        _ => LogEndOffset,
    };

    /// <summary>Initializes the offsets from a log that was just opened.</summary>
    /// <param name="logStartOffset">First offset that exists.</param>
    /// <param name="logEndOffset">Offset of the next record.</param>
    /// <param name="highWatermark">The checkpointed high watermark; it is clamped to the range of the log.</param>
    public void Open(long logStartOffset, long logEndOffset, long highWatermark)
    {
        LogStartOffset = logStartOffset;
        LogEndOffset = logEndOffset;
        HighWatermark = Math.Clamp(highWatermark, logStartOffset, logEndOffset);
        LastStableOffset = HighWatermark;
    }

    /// <summary>Applies a newer assignment. Older ones, by partition epoch, are ignored.</summary>
    /// <param name="assignment">The assignment of the metadata log.</param>
    /// <returns>True when the leader epoch changed: waits of the old epoch must be taken with <see cref="TakeAll"/>.</returns>
    public bool Assign(in PartitionAssignment assignment, long nowMs)
    {
        if (assignment.PartitionEpoch < _assignment.PartitionEpoch || assignment.LeaderEpoch < _assignment.LeaderEpoch)
        {
            return false;
        }

        bool isNewEpoch = assignment.LeaderEpoch != _assignment.LeaderEpoch;
        if (!isNewEpoch && assignment.PartitionEpoch != _assignment.PartitionEpoch) _readable.WakeFollowers();
        _assignment = assignment;
        IsLeader = assignment.Leader == localId;
        if (isNewEpoch) EpochStartOffset = LogEndOffset;
        _inSync.Assign(assignment, isNewEpoch, nowMs);
        AdvanceHighWatermark();
        CheckOffsets();
        return isNewEpoch;
    }

    /// <summary>Validates a client's current leader epoch (KIP-320).</summary>
    /// <param name="currentLeaderEpoch">The client's epoch, -1 when it sends none.</param>
    /// <param name="mustLead">Whether only the leader may serve the request.</param>
    /// <returns>
    /// <see cref="ErrorCode.FencedLeaderEpoch"/> for an older epoch, <see cref="ErrorCode.UnknownLeaderEpoch"/> for a newer one, <see
    /// cref="ErrorCode.NotLeaderOrFollower"/>, or <see cref="ErrorCode.None"/>.
    /// </returns>
    public ErrorCode CheckEpoch(int currentLeaderEpoch, bool mustLead)
    {
        if (currentLeaderEpoch >= 0 && currentLeaderEpoch < LeaderEpoch) return ErrorCode.FencedLeaderEpoch;
        if (currentLeaderEpoch > LeaderEpoch) return ErrorCode.UnknownLeaderEpoch;
        return mustLead && !IsLeader ? ErrorCode.NotLeaderOrFollower : ErrorCode.None;
    }

    /// <summary>Checks whether a produce may be appended now.</summary>
    /// <param name="acks">The request's acks: -1, 0 or 1.</param>
    /// <returns>
    /// <see cref="ErrorCode.NotLeaderOrFollower"/>, <see cref="ErrorCode.NotEnoughReplicas"/> when acks is -1 and too few replicas
    /// are in sync, or <see cref="ErrorCode.None"/>.
    /// </returns>
    public ErrorCode CheckProduce(short acks)
    {
        if (!IsLeader) return ErrorCode.NotLeaderOrFollower;
        return acks == -1 && !HasEnoughInSync ? ErrorCode.NotEnoughReplicas : ErrorCode.None;
    }

    /// <summary>Sets <c>min.insync.replicas</c>; a lower value may let the high watermark move.</summary>
    /// <param name="count">The number of replicas.</param>
    public void RequireInSync(int count)
    {
        MinInSyncReplicas = count;
        AdvanceHighWatermark();
    }

    /// <summary>Notes an append to the local log.</summary>
    /// <param name="logEndOffset">The log end offset after it.</param>
    /// <param name="bytes">Its size in bytes.</param>
    public void Appended(long logEndOffset, int bytes)
    {
        LogEndOffset = logEndOffset;
        if (IsLeader && _inSync.IsAlone && HasEnoughInSync && !AwaitsSync)
        {
            HighWatermark = logEndOffset;
            _readable.AppendedAndCommitted(bytes);
            return;
        }

        _readable.Appended(logEndOffset, bytes);
        AdvanceHighWatermark();
    }

    /// <summary>Keeps the high watermark below records that <c>flush.messages</c> requires to be flushed first.</summary>
    /// <param name="recoveryPoint">Everything below this offset is flushed.</param>
    /// <param name="logEndOffset">Everything below this offset must be flushed.</param>
    public void RequireSync(long recoveryPoint, long logEndOffset)
    {
        _syncedEndOffset = recoveryPoint;
        _syncTargetOffset = logEndOffset;
    }

    /// <summary>Notes the end of a sync.</summary>
    /// <param name="recoveryPoint">Everything below this offset is flushed.</param>
    public void Synced(long recoveryPoint)
    {
        if (AwaitsSync) _syncedEndOffset = recoveryPoint >= _syncTargetOffset ? long.MaxValue : recoveryPoint;
        AdvanceHighWatermark();
    }

    /// <summary>Notes the last stable offset that the log computed under the current high watermark.</summary>
    /// <param name="lastStableOffset">First offset of the earliest open transaction, or the high watermark.</param>
    public void MoveLastStableOffset(long lastStableOffset)
    {
        if (lastStableOffset == LastStableOffset) return;

        LastStableOffset = lastStableOffset;
        _readable.LastStableOffsetMoved();
    }

    /// <summary>Notes that records below an offset are gone, by DeleteRecords or retention.</summary>
    /// <param name="logStartOffset">First offset that exists.</param>
    public void MoveLogStart(long logStartOffset)
    {
        if (logStartOffset > LogStartOffset) _readable.WakeFollowers();
        LogStartOffset = Math.Max(LogStartOffset, logStartOffset);
        HighWatermark = Math.Max(HighWatermark, LogStartOffset);
        MoveLastStableOffset(Math.Max(LastStableOffset, LogStartOffset));
    }

    /// <summary>Notes that the log was truncated.</summary>
    /// <param name="logStartOffset">First offset that exists.</param>
    /// <param name="logEndOffset">The new log end offset.</param>
    public void Truncated(long logStartOffset, long logEndOffset)
    {
        LogStartOffset = logStartOffset;
        LogEndOffset = logEndOffset;
        HighWatermark = Math.Clamp(HighWatermark, logStartOffset, logEndOffset);
        LastStableOffset = Math.Min(LastStableOffset, HighWatermark);
        _syncTargetOffset = Math.Min(_syncTargetOffset, logEndOffset);
        _readable.Truncated();
        CheckOffsets();
    }

    /// <summary>Applies the high watermark from the leader's fetch response on a follower.</summary>
    /// <param name="highWatermark">The leader's high watermark.</param>
    public void TakeLeaderHighWatermark(long highWatermark) => MoveHighWatermark(Math.Min(highWatermark, LogEndOffset));

    /// <summary>Lowest log start offset of this broker and the followers that are alive: what DeleteRecords waits for.</summary>
    /// <param name="isAlive">Whether a broker is registered and not fenced.</param>
    public long LowWatermark(Func<int, bool> isAlive) => _inSync.LowestStart(LogStartOffset, isAlive);

    /// <summary>Checks that a fetching broker is a replica of the partition.</summary>
    /// <param name="replicaId">Broker id of the follower.</param>
    /// <param name="currentLeaderEpoch">The follower's current leader epoch, -1 when it sends none.</param>
    /// <returns>
    /// For a broker that is not a replica, <see cref="ErrorCode.UnknownLeaderEpoch"/> (its metadata may be newer) or, if it sends no epoch,
    /// <see cref="ErrorCode.NotLeaderOrFollower"/>. Otherwise <see cref="ErrorCode.None"/>.
    /// </returns>
    public ErrorCode CheckReplica(int replicaId, int currentLeaderEpoch)
    {
        if (_inSync.Contains(replicaId)) return ErrorCode.None;
        return currentLeaderEpoch >= 0 ? ErrorCode.UnknownLeaderEpoch : ErrorCode.NotLeaderOrFollower;
    }

    /// <summary>Finds the preferred read replica: a follower in the consumer's rack, if the leader is in another (KIP-392).</summary>
    /// <param name="reader">The consumer.</param>
    /// <param name="fetchOffset">The offset that it wants to read.</param>
    /// <returns>Broker id of the follower, or -1 when the consumer should keep reading from this broker.</returns>
    public int PreferredReadReplica(NearbyReader reader, long fetchOffset) =>
        IsLeader && reader.RackOf(Assignment.Leader) != reader.Rack ? _inSync.Nearest(reader, fetchOffset) : -1;

    /// <summary>Updates a follower's progress from its fetch request.</summary>
    /// <param name="fetch">The state that the follower reports.</param>
    /// <param name="proposal">The expanded ISR, if the follower may join it now.</param>
    /// <returns><see cref="ErrorCode.NotLeaderOrFollower"/> when the broker holds no replica, else <see cref="ErrorCode.None"/>.</returns>
    public ErrorCode FollowerFetched(in IncomingFetch fetch, out IsrProposal? proposal)
    {
        proposal = null;
        if (!_inSync.Contains(fetch.ReplicaId)) return ErrorCode.NotLeaderOrFollower;

        _inSync.Fetched(fetch, LogEndOffset, LagTimeMaxMs);

        // The follower's records below this log's start offset were never checked for divergence. It must delete them before it may join
        // the ISR and so become leader.
        bool isUnchecked = fetch.Offset == LogStartOffset && fetch.LogStartOffset >= 0 && fetch.LogStartOffset < LogStartOffset;
        proposal = isUnchecked ? null : _inSync.Expand(fetch.ReplicaId, HighWatermark, EpochStartOffset);
        AdvanceHighWatermark();
        return ErrorCode.None;
    }

    /// <summary>
    /// Proposes to shrink the ISR by the followers that lag. The high watermark waits for the current ISR until the controller has decided.
    /// </summary>
    /// <returns>The shrunk ISR, or null when no follower lags or a proposal is in flight.</returns>
    public IsrProposal? ProposeIsrShrink(long nowMs)
    {
        if (!IsLeader || _inSync.IsAlone) return null;

        IsrProposal? proposal = _inSync.Shrink(LogEndOffset, nowMs, LagTimeMaxMs);
        AdvanceHighWatermark();
        return proposal;
    }

    /// <summary>Stops waiting for joining followers whose brokers are fenced or shutting down, unless they are proposed.</summary>
    public void ForgetJoining(Func<int, bool> isInactive)
    {
        _inSync.ForgetJoining(isInactive);
        AdvanceHighWatermark();
    }

    /// <summary>Whether a proposal waits for the controller's decision.</summary>
    public bool IsProposed(IsrProposal proposal) => _inSync.IsCurrent(proposal);

    /// <summary>Handles the controller's AlterPartition response to a proposal.</summary>
    /// <param name="proposal">The proposal; ignored if it is no longer in flight.</param>
    /// <param name="error">The error code of the response.</param>
    /// <param name="decided">On success, the new assignment.</param>
    /// <returns>True when the same proposal must be sent again.</returns>
    public bool HandleProposalResponse(IsrProposal proposal, ErrorCode error, in PartitionAssignment decided, long nowMs)
    {
        if (!_inSync.IsCurrent(proposal)) return false;

        switch (error)
        {
            case ErrorCode.None:
                if (decided.LeaderEpoch == LeaderEpoch && decided.PartitionEpoch >= _assignment.PartitionEpoch)
                {
                    _inSync.Drop();
                    Assign(decided with { Withdrawn = _assignment.Withdrawn }, nowMs);
                }

                return false;
            case ErrorCode.OperationNotAttempted or ErrorCode.IneligibleReplica:
                // Only these errors guarantee that no controller has applied the proposal or ever will.
                _inSync.Drop();

                // The follower may have stopped just as it was to join, and producers would wait until it has lagged for long enough.
                if (error == ErrorCode.IneligibleReplica) _inSync.ForgetJoining(static _ => true);
                AdvanceHighWatermark();
                return false;
            case ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.FencedLeaderEpoch
                or ErrorCode.InvalidUpdateVersion or ErrorCode.InvalidRequest or ErrorCode.NewLeaderElected:
                // The proposal may have been applied, so it stays pending until the metadata log shows the outcome.
                return false;
            default:
                return true;
        }
    }

    /// <summary>Parks a produce until the high watermark reaches its offset, unless its outcome is known already.</summary>
    /// <param name="wait">The produce, with the offset and the leader epoch of its append.</param>
    /// <param name="refusal">The result for records that are not committed, if nothing would ever end their wait.</param>
    /// <returns>False when <see cref="ProduceWait.Result"/> is known.</returns>
    public bool TryPark(ProduceWait wait, ErrorCode refusal = ErrorCode.None)
    {
        if (!IsLeader || wait.LeaderEpoch != LeaderEpoch)
        {
            wait.Result = ErrorCode.NotLeaderOrFollower;
        }
        else if (wait.RequiredOffset <= HighWatermark)
        {
            wait.Result = CommitResult;
        }
        else if (refusal != ErrorCode.None)
        {
            wait.Result = refusal;
        }
        else
        {
            _waits.Add(wait);
            return true;
        }

        return false;
    }

    /// <summary>Parks a fetch until the next relevant change, unless there has been one since it read the log.</summary>
    /// <param name="wait">The fetch.</param>
    /// <param name="seenBytes">The value of <see cref="ReadableBytes"/> when it read the log.</param>
    /// <returns>False when the fetch was not parked and should read again at once.</returns>
    public bool TryPark(FetchWait wait, long seenBytes)
    {
        if (_readable.Of(wait.Limit) != seenBytes || wait.KnownHighWatermark < HighWatermark)
        {
            _waits.Remove(wait);
            return false;
        }

        wait.SeenBytes = seenBytes;
        if (!wait.IsChained) _waits.Add(wait);
        return true;
    }

    /// <summary>Takes a fetch out of the waiting list, after its deadline or when another partition satisfied it.</summary>
    /// <param name="wait">The fetch.</param>
    /// <returns>False when it did not wait here.</returns>
    public bool Unpark(FetchWait wait) => _waits.Remove(wait);

    /// <summary>Takes a produce out of the waiting list, after its deadline.</summary>
    /// <param name="wait">The produce.</param>
    /// <returns>False when it has already been taken for completion.</returns>
    public bool Unpark(ProduceWait wait) => _waits.Remove(wait);

    /// <summary>Whether a fetch is parked.</summary>
    public bool HasWaitingFetches => _waits.HasFetches;

    /// <summary>Removes and returns the delayed produces and fetches that can be completed.</summary>
    public ReadyWaits TakeReady()
    {
        if (_waits.IsEmpty) return default;

        return new(_waits.TakeProduces(HighWatermark, CommitResult), _waits.TakeFetches(_readable, HighWatermark));
    }

    /// <summary>
    /// Removes and returns all delayed produces and fetches, because the partition has another leader, is offline or was deleted.
    /// </summary>
    /// <param name="result">The error code for the produces.</param>
    public ReadyWaits TakeAll(ErrorCode result)
    {
        // A fetch that has already read the log and parks after this call must not miss the change.
        _readable.WakeAll();
        return new(_waits.TakeProduces(long.MaxValue, result), _waits.TakeFetches(_readable, HighWatermark));
    }

    private ErrorCode CommitResult => _inSync.MaximalCount >= InSyncRequired ? ErrorCode.None : ErrorCode.NotEnoughReplicasAfterAppend;

    private void CheckOffsets()
    {
        if (LogStartOffset <= HighWatermark && LastStableOffset <= HighWatermark && HighWatermark <= LogEndOffset) return;
        throw new InvalidOperationException(
            $"The offsets of a replica are out of order: start {LogStartOffset}, last stable {LastStableOffset}, "
            + $"high watermark {HighWatermark}, end {LogEndOffset}");
    }

    private void AdvanceHighWatermark()
    {
        // KIP-966: below min.insync.replicas nothing new counts as committed.
        if (!IsLeader || !HasEnoughInSync) return;

        MoveHighWatermark(_inSync.LowestEnd(Math.Min(LogEndOffset, _syncedEndOffset)));
    }

    private void MoveHighWatermark(long highWatermark)
    {
        if (highWatermark <= HighWatermark) return;

        HighWatermark = highWatermark;
        _readable.HighWatermarkMoved(highWatermark);
    }
}
