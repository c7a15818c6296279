using KafkaCompatBroker.Coordination.Coordinators;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordination.SharedPartitions;

/// <summary>
/// The state of share groups that one partition of <c>__share_group_state</c> holds (KIP-932): begun and deleted by the coordinator of the
/// group, read and written by the leader of the partition that is shared.
/// </summary>
/// <param name="updatesPerSnapshot">So many updates may follow a snapshot before the next one is written.</param>
public sealed class ShareStateShard(int updatesPerSnapshot) : ICoordinatorShard
{
    private readonly Dictionary<SharePartitionKey, Kept> _states = [];
    private MetadataImage _image = MetadataImage.Empty;

    /// <inheritdoc/>
    public long DeadlineMs => long.MaxValue;

    /// <inheritdoc/>
    public void Apply(in CoordinatorRecord record, in RecordOrigin origin)
    {
        switch (record.Key)
        {
            case ShareSnapshotKey key when record.Value is ShareSnapshotValue value:
                SharePartitionKey begun = new(key.GroupId, key.TopicId, key.Partition);
                int known = _states.GetValueOrDefault(begun)?.ReaderEpoch ?? 0;
                _states[begun] = new(ShareState.Of(value), value.SnapshotEpoch, 0, Math.Max(known, value.LeaderEpoch));
                break;
            case ShareSnapshotKey key:
                _states.Remove(new(key.GroupId, key.TopicId, key.Partition));
                break;
            case ShareUpdateKey key when record.Value is ShareUpdateValue value:
                SharePartitionKey updated = new(key.GroupId, key.TopicId, key.Partition);
                // Without its snapshot an update is what is left of a deleted state.
                if (_states.TryGetValue(updated, out Kept? kept))
                {
                    _states[updated] = new(
                        kept.State.With(value), kept.SnapshotEpoch, kept.Updates + 1, Math.Max(kept.ReaderEpoch, value.LeaderEpoch));
                }

                break;
        }
    }

    /// <inheritdoc/>
    public void ApplyMarker(long producerId, short producerEpoch, bool isCommit)
    {
    }

    /// <inheritdoc/>
    public void Loaded(ShardStep step, MetadataImage image) => _image = image;

    /// <inheritdoc/>
    public void MetadataChanged(ShardStep step, MetadataImage image, MetadataChanges changes)
    {
        _image = image;
        if (changes.DeletedTopics.Count == 0) return;
        foreach (SharePartitionKey key in _states.Keys.Where(key => changes.DeletedTopics.ContainsKey(key.TopicId)))
            step.Write(ShareStateRecords.Tombstone(key));
    }

    /// <inheritdoc/>
    public void Tick(ShardStep step)
    {
    }

    /// <inheritdoc/>
    public void TickRefused(long againMs)
    {
    }
    /// <inheritdoc/>
    public void Unload(ShardStep step)
    {
    }

    /// <summary>Tells where a group stands in a partition; not of single records.</summary>
    public void ReadSummary(ShardStep step, SharePartitionKey key, Reply<ShareStateAnswer> reply) =>
        step.Answer(reply, CheckPartition(key)
            ?? new ShareStateAnswer(ErrorCode.None, _states.GetValueOrDefault(key)?.State ?? ShareState.None));

    /// <summary>
    /// Begins to keep the state of a partition, or begins anew at another offset. Who only asks again, since the answer was lost, changes
    /// nothing. FENCED_STATE_EPOCH for an older use of the partition.
    /// </summary>
    public void Initialize(ShardStep step, SharePartitionKey key, int stateEpoch, long startOffset, Reply<ShareStateAnswer> reply)
    {
        Kept? kept = _states.GetValueOrDefault(key);
        ShareStateAnswer? refusal = CheckPartition(key)
            ?? (kept?.State.StateEpoch > stateEpoch ? ShareStateAnswer.Refused(ErrorCode.FencedStateEpoch) : null);
        if (refusal is null && (startOffset >= 0 || kept?.State.StateEpoch != stateEpoch))
        {
            ShareState begun = ShareState.None with
            {
                StateEpoch = stateEpoch,
                StartOffset = startOffset,
                DeliveryCompleteCount = startOffset >= 0 ? 0 : -1,
            };
            step.Write(ShareStateRecords.Snapshot(key, (kept?.SnapshotEpoch ?? -1) + 1, begun, step.WallClockMs));
        }

        step.Answer(reply, refusal ?? ShareStateAnswer.Done);
    }

    /// <summary>
    /// Tells a leader of the partition everything; from then on leaders before it are refused with FENCED_LEADER_EPOCH.
    /// </summary>
    public void Read(ShardStep step, SharePartitionKey key, int leaderEpoch, Reply<ShareStateAnswer> reply)
    {
        ShareStateAnswer? refusal = CheckLeader(key, leaderEpoch, 0, "Read");
        if (refusal is null && _states[key] is var kept && leaderEpoch > kept.ReaderEpoch)
            step.Write(ShareStateRecords.Update(key, kept.SnapshotEpoch, kept.State with { LeaderEpoch = leaderEpoch, Batches = [] }));
        step.Answer(reply, refusal ?? new ShareStateAnswer(ErrorCode.None, _states[key].State));
    }

    /// <summary>Takes what the leader of the partition knows of records, and its start offset, which only moves forward.</summary>
    public void Write(
        ShardStep step, SharePartitionKey key, WriteShareGroupStateRequest.PartitionData asked, Reply<ShareStateAnswer> reply)
    {
        ShareStateBatch[] batches = [.. asked.StateBatches.Select(static batch =>
            new ShareStateBatch(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount))];
        ShareStateAnswer? refusal = CheckLeader(key, asked.LeaderEpoch, asked.StateEpoch, "Write")
            ?? (batches.All(static batch => batch.IsValid) ? null : ShareStateAnswer.Refused(ErrorCode.InvalidRequest));
        if (refusal is null)
        {
            Kept kept = _states[key];
            ShareState state = asked.StartOffset < kept.State.StartOffset ? kept.State
                : kept.State with { StartOffset = asked.StartOffset, DeliveryCompleteCount = asked.DeliveryCompleteCount };
            bool isFull = kept.Updates >= updatesPerSnapshot;
            state = state with { Batches = ShareStateBatch.Merge(isFull ? state.Batches.Concat(batches) : batches, state.StartOffset) };
            step.Write(isFull
                ? ShareStateRecords.Snapshot(key, kept.SnapshotEpoch + 1, state, step.WallClockMs)
                : ShareStateRecords.Update(key, kept.SnapshotEpoch, state));
        }

        step.Answer(reply, refusal ?? ShareStateAnswer.Done);
    }

    /// <summary>Deletes the state of a partition; there may be none.</summary>
    public void Delete(ShardStep step, SharePartitionKey key, Reply<ShareStateAnswer> reply)
    {
        ShareStateAnswer? refusal = CheckPartition(key);
        if (refusal is null && _states.ContainsKey(key)) step.Write(ShareStateRecords.Tombstone(key));
        step.Answer(reply, refusal ?? ShareStateAnswer.Done);
    }

    private static ShareStateAnswer? CheckNumbers(params ReadOnlySpan<(string Name, int Value)> numbers)
    {
        foreach ((string name, int value) in numbers)
            if (value < 0) return ShareStateAnswer.Refused(ErrorCode.InvalidRequest, $"The {name} cannot be a negative number.");
        return null;
    }

    private ShareStateAnswer? CheckPartition(SharePartitionKey key) => CheckNumbers(("partition id", key.Partition))
        ?? (_image.Topic(key.TopicId)?.Partition(key.Partition) is null
            ? ShareStateAnswer.Refused(ErrorCode.UnknownTopicOrPartition) : null);

    private ShareStateAnswer? CheckLeader(SharePartitionKey key, int leaderEpoch, int stateEpoch, string what) =>
        CheckNumbers(("partition id", key.Partition), ("leader epoch", leaderEpoch), ("state epoch", stateEpoch))
        ?? (_states.GetValueOrDefault(key) switch
        {
            null => ShareStateAnswer.Refused(
                ErrorCode.InvalidRequest, $"{what} operation on uninitialized share partition not allowed."),
            var kept when kept.ReaderEpoch > leaderEpoch => ShareStateAnswer.Refused(ErrorCode.FencedLeaderEpoch),
            var kept when what == "Write" && kept.State.StateEpoch > stateEpoch => ShareStateAnswer.Refused(ErrorCode.FencedStateEpoch),
            _ => CheckPartition(key),
        });

    /// <param name="State">The state.</param>
    /// <param name="SnapshotEpoch">Number of the last snapshot.</param>
    /// <param name="Updates">Updates since then.</param>
    /// <param name="ReaderEpoch">The last epoch of the partition's leader that has read the state.</param>
    private sealed record Kept(ShareState State, int SnapshotEpoch, int Updates, int ReaderEpoch);
}
