using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.SharedPartitions;

/// <summary>The records of share group state. All values have only version 0.</summary>
internal static class ShareStateRecords
{
    /// <summary>A snapshot of the whole state, which supersedes all older records.</summary>
    public static CoordinatorRecord Snapshot(
        SharePartitionKey key, int snapshotEpoch, ShareState state, long wallClockMs, long? madeMs = null) => new(
        SnapshotKey(key),
        new ShareSnapshotValue
        {
            SnapshotEpoch = snapshotEpoch,
            StateEpoch = state.StateEpoch,
            LeaderEpoch = state.LeaderEpoch,
            StartOffset = state.StartOffset,
            DeliveryCompleteCount = state.DeliveryCompleteCount,
            CreateTimestamp = madeMs ?? wallClockMs,
            WriteTimestamp = wallClockMs,
            StateBatches = state.Batches.ToArray(static batch => new ShareSnapshotValue.StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = batch.DeliveryState,
                DeliveryCount = batch.DeliveryCount,
            }),
        });

    /// <summary>What is new since the last record.</summary>
    public static CoordinatorRecord Update(SharePartitionKey key, int snapshotEpoch, ShareState state) => new(
        new ShareUpdateKey { GroupId = key.GroupId, TopicId = key.TopicId, Partition = key.Partition },
        new ShareUpdateValue
        {
            SnapshotEpoch = snapshotEpoch,
            LeaderEpoch = state.LeaderEpoch,
            StartOffset = state.StartOffset,
            DeliveryCompleteCount = state.DeliveryCompleteCount,
            StateBatches = state.Batches.ToArray(static batch => new ShareUpdateValue.StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = batch.DeliveryState,
                DeliveryCount = batch.DeliveryCount,
            }),
        });

    public static CoordinatorRecord Tombstone(SharePartitionKey key) => CoordinatorRecord.Tombstone(SnapshotKey(key));

    private static ShareSnapshotKey SnapshotKey(SharePartitionKey key) =>
        new() { GroupId = key.GroupId, TopicId = key.TopicId, Partition = key.Partition };
}
