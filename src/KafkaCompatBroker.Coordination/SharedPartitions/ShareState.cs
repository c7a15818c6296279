using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.SharedPartitions;

/// <summary>Where a share group stands in a partition.</summary>
/// <param name="StateEpoch">Epoch of the group's use of the partition.</param>
/// <param name="LeaderEpoch">Epoch of the partition leader that wrote last.</param>
/// <param name="StartOffset">First offset that is not settled; -1 until the first member has read.</param>
/// <param name="DeliveryCompleteCount">Records at or above the start offset that are settled; -1 when an older broker did not say.</param>
public sealed record ShareState(int StateEpoch, int LeaderEpoch, long StartOffset, int DeliveryCompleteCount)
{
    private const int NotSaid = -1;

    /// <summary>What is known about single records from the start offset on; without overlaps, in order.</summary>
    public IReadOnlyList<ShareStateBatch> Batches { get; init; } = [];

    /// <summary>The state of a partition that no group has used.</summary>
    public static ShareState None { get; } = new(0, 0, NotSaid, NotSaid);

    /// <summary>The state that a snapshot stands for.</summary>
    public static ShareState Of(ShareSnapshotValue value) =>
        new(value.StateEpoch, value.LeaderEpoch, value.StartOffset, value.DeliveryCompleteCount)
        {
            Batches = ShareStateBatch.Merge(value.StateBatches.Select(static batch =>
                new ShareStateBatch(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount)), value.StartOffset),
        };

    /// <summary>
    /// The state after an update. What the update does not say stays; the count belongs to the start offset that comes with it.
    /// </summary>
    public ShareState With(ShareUpdateValue value)
    {
        bool saysStart = value.StartOffset != NotSaid;
        long startOffset = saysStart ? value.StartOffset : StartOffset;
        return this with
        {
            LeaderEpoch = value.LeaderEpoch == NotSaid ? LeaderEpoch : value.LeaderEpoch,
            StartOffset = startOffset,
            DeliveryCompleteCount = saysStart || value.DeliveryCompleteCount != NotSaid
                ? value.DeliveryCompleteCount : DeliveryCompleteCount,
            Batches = value.StateBatches.Length == 0 && startOffset == StartOffset ? Batches
                : ShareStateBatch.Merge(
                    Batches.Concat(value.StateBatches.Select(static batch =>
                        new ShareStateBatch(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount))), startOffset),
        };
    }
}
