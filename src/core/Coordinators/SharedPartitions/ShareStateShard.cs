using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.SharedPartitions;

/// <summary>
/// The share-partition state in one partition of <c>__share_group_state</c> (KIP-932). The group coordinator initializes and deletes it;
/// the leader of the shared partition reads and writes it.
/// </summary>
/// <param name="updatesPerSnapshot">Number of updates that may follow a snapshot before the next one is written.</param>
/// <param name="coldMs">A snapshot of this age is written again when it keeps the log from being pruned.</param>
/// <param name="pruneMs">How often the log is pruned up to the oldest snapshot.</param>
public sealed class ShareStateShard(int updatesPerSnapshot, int coldMs = 300_000, int pruneMs = 300_000) : ICoordinatorShard
{
    private readonly Dictionary<SharePartitionKey, Kept> _states = [];
    private MetadataImage _image = MetadataImage.Empty;
    private long _endOffset;
    private long _coldAtMs = long.MaxValue;
    private long _pruneAtMs = long.MaxValue;

    /// <inheritdoc/>
    public long DeadlineMs => _endOffset == 0 ? long.MaxValue : Math.Min(_coldAtMs, _pruneAtMs);

    private long FirstNeededOffset => _states.Values.Select(static kept => kept.Snapshot.Offset).Append(_endOffset).Min();

    /// <inheritdoc/>
    public void Apply(in CoordinatorRecord record, in RecordOrigin origin)
    {
        _endOffset = origin.Offset + 1;
        switch (record.Key)
        {
            case ShareSnapshotKey key when record.Value is ShareSnapshotValue value:
                SharePartitionKey begun = new(key.GroupId, key.TopicId, key.Partition);
                Kept? former = _states.GetValueOrDefault(begun);
                LastSnapshot snapshot = new(value.SnapshotEpoch, origin.Offset, value.CreateTimestamp, value.WriteTimestamp);
                _states[begun] = new(ShareState.Of(value), snapshot, 0, Math.Max(former?.ReaderEpoch ?? 0, value.LeaderEpoch))
                {
                    InitialOffset = former?.State.StateEpoch == value.StateEpoch ? former.InitialOffset : value.StartOffset,
                };
                break;
            case ShareSnapshotKey key:
                _states.Remove(new(key.GroupId, key.TopicId, key.Partition));
                break;
            case ShareUpdateKey key when record.Value is ShareUpdateValue value:
                SharePartitionKey updated = new(key.GroupId, key.TopicId, key.Partition);
                // An update without a snapshot is a leftover of a deleted state.
                if (_states.TryGetValue(updated, out Kept? kept))
                {
                    _states[updated] = new(
                        kept.State.With(value), kept.Snapshot, kept.Updates + 1, Math.Max(kept.ReaderEpoch, value.LeaderEpoch))
                    {
                        InitialOffset = kept.InitialOffset,
                        IsOnlyBegun = (kept.IsOnlyBegun || kept.State.StartOffset < 0)
                            && value is { StateBatches: [], DeliveryCompleteCount: < 0 },
                    };
                }

                break;
        }
    }

    /// <inheritdoc/>
    public void ApplyMarker(long producerId, short producerEpoch, bool isCommit)
    {
    }

    /// <inheritdoc/>
    public void Loaded(ShardStep step, MetadataImage image)
    {
        _image = image;
        _coldAtMs = step.NowMs + coldMs;
        _pruneAtMs = step.NowMs + pruneMs;
    }

    /// <inheritdoc/>
    public void MetadataChanged(ShardStep step, MetadataImage image, MetadataChanges changes)
    {
        _image = image;
        if (changes.DeletedTopics.Count == 0) return;
        foreach (SharePartitionKey key in _states.Keys.Where(key => changes.DeletedTopics.ContainsKey(key.TopicId)))
        {
            step.Write(ShareStateRecords.Tombstone(key));
        }
    }

    /// <inheritdoc/>
    public void Tick(ShardStep step)
    {
        if (step.NowMs >= _coldAtMs)
        {
            _coldAtMs = step.NowMs + coldMs;
            if (_endOffset - FirstNeededOffset > _states.Count) RenewColdSnapshots(step);
        }
        else if (step.NowMs >= _pruneAtMs)
        {
            _pruneAtMs = step.NowMs + pruneMs;
            step.AddEffect(new PruneShareState(FirstNeededOffset));
        }
    }

    /// <inheritdoc/>
    public void TickRefused(long againMs) => _coldAtMs = againMs;
    /// <inheritdoc/>
    public void Unload(ShardStep step)
    {
    }

    /// <summary>Returns a share-partition's state summary, which does not cover individual records.</summary>
    public void ReadSummary(ShardStep step, SharePartitionKey key, Reply<ShareStateResult> reply) =>
        step.Respond(reply, CheckPartition(key)
            ?? new ShareStateResult(ErrorCode.None, _states.GetValueOrDefault(key)?.Summary ?? ShareState.None));

    /// <summary>
    /// Initializes a share-partition's state, or resets it to another offset. A repeat changes nothing. Returns FENCED_STATE_EPOCH for
    /// an older state epoch.
    /// </summary>
    public void Initialize(ShardStep step, SharePartitionKey key, int stateEpoch, long startOffset, Reply<ShareStateResult> reply)
    {
        Kept? kept = _states.GetValueOrDefault(key);
        ShareStateResult? refusal = CheckNumbers(("state epoch", stateEpoch)) ?? CheckPartition(key)
            ?? (kept?.State.StateEpoch > stateEpoch ? ShareStateResult.Refused(ErrorCode.FencedStateEpoch) : null);

        // A group coordinator of Apache Kafka 4.3 resets offsets without a new state epoch.
        bool isRepeat = kept?.State.StateEpoch == stateEpoch && (startOffset < 0 || startOffset == kept.InitialOffset);
        if (refusal is null && !isRepeat)
        {
            ShareState begun = ShareState.None with
            {
                StateEpoch = stateEpoch,
                StartOffset = startOffset,
                DeliveryCompleteCount = startOffset >= 0 ? 0 : -1,
            };
            step.Write(ShareStateRecords.Snapshot(key, (kept?.Snapshot.Epoch ?? -1) + 1, begun, step.WallClockMs));
        }

        step.Respond(reply, refusal ?? ShareStateResult.Done);
    }

    /// <summary>Returns the whole state to the partition's leader. From then on, earlier leaders get FENCED_LEADER_EPOCH.</summary>
    public void Read(ShardStep step, SharePartitionKey key, int leaderEpoch, Reply<ShareStateResult> reply)
    {
        ShareStateResult? refusal = CheckLeader(key, leaderEpoch, 0, "Read");
        if (refusal is null && _states[key] is var kept && leaderEpoch > kept.State.LeaderEpoch)
        {
            step.Write(ShareStateRecords.Update(key, kept.Snapshot.Epoch, kept.State with { LeaderEpoch = leaderEpoch, Batches = [] }));
        }

        step.Respond(reply, refusal ?? new ShareStateResult(ErrorCode.None, _states[key].State));
    }

    /// <summary>Stores the leader's state batches and its start offset, which only moves forward.</summary>
    public void Write(
        ShardStep step, SharePartitionKey key, WriteShareGroupStateRequest.PartitionData request, Reply<ShareStateResult> reply)
    {
        ShareStateBatch[] batches = request.StateBatches.ToArray(static batch =>
            new ShareStateBatch(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount));
        ShareStateResult? refusal = CheckLeader(key, request.LeaderEpoch, request.StateEpoch, "Write")
            ?? (batches.All(static batch => batch.IsValid) ? null : ShareStateResult.Refused(ErrorCode.InvalidRequest));
        if (refusal is null)
        {
            Kept kept = _states[key];
            // Of two writes with the same start offset, the later one has the higher delivery complete count, in whichever order they
            // arrive.
            bool isBehind = request.StartOffset < kept.State.StartOffset
                || (request.StartOffset == kept.State.StartOffset && request.DeliveryCompleteCount < kept.State.DeliveryCompleteCount);
            ShareState state = isBehind ? kept.State
                : kept.State with { StartOffset = request.StartOffset, DeliveryCompleteCount = request.DeliveryCompleteCount };
            bool isFull = kept.Updates >= updatesPerSnapshot;
            state = state with { Batches = ShareStateBatch.Merge(isFull ? state.Batches.Concat(batches) : batches, state.StartOffset) };
            step.Write(isFull
                ? ShareStateRecords.Snapshot(key, kept.Snapshot.Epoch + 1, state, step.WallClockMs)
                : ShareStateRecords.Update(key, kept.Snapshot.Epoch, state));
        }

        step.Respond(reply, refusal ?? ShareStateResult.Done);
    }

    /// <summary>Deletes the state of a partition; there may be none.</summary>
    public void Delete(ShardStep step, SharePartitionKey key, Reply<ShareStateResult> reply)
    {
        ShareStateResult? refusal = CheckPartition(key);
        if (refusal is null && _states.ContainsKey(key)) step.Write(ShareStateRecords.Tombstone(key));
        step.Respond(reply, refusal ?? ShareStateResult.Done);
    }

    /// <summary>Finds the share-partitions that have state for records beyond the end of their partitions.</summary>
    public IReadOnlyList<OffsetBeyondEnd> FindOffsetsBeyond(IReadOnlyDictionary<TopicPartition, RecoveredEnd> ends)
    {
        List<OffsetBeyondEnd> found = [];
        foreach ((SharePartitionKey key, Kept kept) in _states)
        {
            if (_image.Topic(key.TopicId) is not { } topic) continue;
            TopicPartition partition = new(topic.Name, key.Partition);
            if (!ends.TryGetValue(partition, out RecoveredEnd end) || kept.State.EndOffset <= end.Offset) continue;
            CoordinatorRecord snapshot = ShareStateRecords.Snapshot(
                key, kept.Snapshot.Epoch + 1, kept.State.Before(end.Offset), kept.Snapshot.WrittenMs, kept.Snapshot.MadeMs);
            found.Add(new(key.GroupId, partition, kept.State.EndOffset, end.Offset, snapshot));
        }

        return found;
    }

    private static ShareStateResult? CheckNumbers(params ReadOnlySpan<(string Name, int Value)> numbers)
    {
        foreach ((string name, int value) in numbers)
        {
            if (value < 0) return ShareStateResult.Refused(ErrorCode.InvalidRequest, $"The {name} cannot be a negative number.");
        }

        return null;
    }

    private void RenewColdSnapshots(ShardStep step)
    {
        foreach ((SharePartitionKey key, Kept kept) in _states)
        {
            if (step.WallClockMs - kept.Snapshot.WrittenMs < coldMs) continue;

            // A topic may have been deleted while this shard had no leader.
            step.Write(_image.Topic(key.TopicId) is null ? ShareStateRecords.Tombstone(key)
                : ShareStateRecords.Snapshot(key, kept.Snapshot.Epoch + 1, kept.State, step.WallClockMs, kept.Snapshot.MadeMs));
        }
    }

    private ShareStateResult? CheckPartition(SharePartitionKey key) => CheckNumbers(("partition id", key.Partition))
        ?? (_image.Topic(key.TopicId)?.Partition(key.Partition) is null
            ? ShareStateResult.Refused(ErrorCode.UnknownTopicOrPartition) : null);

    private ShareStateResult? CheckLeader(SharePartitionKey key, int leaderEpoch, int stateEpoch, string what) =>
        CheckNumbers(("partition id", key.Partition), ("leader epoch", leaderEpoch), ("state epoch", stateEpoch))
        ?? (_states.GetValueOrDefault(key) switch
        {
            null => ShareStateResult.Refused(
                ErrorCode.InvalidRequest, $"{what} operation on uninitialized share partition not allowed."),
            var kept when kept.ReaderEpoch > leaderEpoch => ShareStateResult.Refused(ErrorCode.FencedLeaderEpoch),
            var kept when what == "Write" && kept.State.StateEpoch > stateEpoch => ShareStateResult.Refused(ErrorCode.FencedStateEpoch),
            _ => CheckPartition(key),
        });

    /// <param name="Snapshot">The last snapshot.</param>
    /// <param name="Updates">Updates since then.</param>
    /// <param name="ReaderEpoch">The last epoch of the partition's leader that has read the state.</param>
    private sealed record Kept(ShareState State, LastSnapshot Snapshot, int Updates, int ReaderEpoch)
    {
        /// <summary>The start offset with which the state epoch began.</summary>
        public long InitialOffset { get; init; }

        /// <summary>True while leaders have written nothing but the initial start offset.</summary>
        public bool IsOnlyBegun { get; init; }

        /// <summary>As in Kafka, operators see a start offset only once a member has acknowledged or released a record.</summary>
        public ShareState Summary => IsOnlyBegun ? State with { StartOffset = ShareState.None.StartOffset } : State;
    }

    private sealed record LastSnapshot(int Epoch, long Offset, long MadeMs, long WrittenMs);
}
