using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.SharedPartitions;

/// <summary>The persisted state of a share-partition.</summary>
/// <param name="StateEpoch">Epoch of the group's use of the partition.</param>
/// <param name="LeaderEpoch">Epoch of the partition leader that wrote last.</param>
/// <param name="StartOffset">First offset that is not in a final state; -1 until the first member has fetched.</param>
/// <param name="DeliveryCompleteCount">
/// Number of records at or above the start offset that are in a final state; -1 when an older broker did not report it.
/// </param>
public sealed record ShareState(int StateEpoch, int LeaderEpoch, long StartOffset, int DeliveryCompleteCount)
{
    private const int Unset = -1;

    /// <summary>The state batches from the start offset on, ordered and without overlaps.</summary>
    public IReadOnlyList<ShareStateBatch> Batches { get; init; } = [];

    /// <summary>The state of a partition that no group has used.</summary>
    public static ShareState None { get; } = new(0, 0, Unset, Unset);

    /// <summary>The offset after the last record that this state refers to.</summary>
    public long EndOffset => Batches is [.., var last] ? last.LastOffset + 1 : StartOffset;

    /// <summary>The state that a snapshot stands for.</summary>
    public static ShareState Of(ShareSnapshotValue value) =>
        new(value.StateEpoch, value.LeaderEpoch, value.StartOffset, value.DeliveryCompleteCount)
        {
            Batches = ShareStateBatch.Merge(value.StateBatches.Select(static batch =>
                new ShareStateBatch(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount)), value.StartOffset),
        };

    /// <summary>The state without the records from an offset on.</summary>
    public ShareState Before(long endOffset)
    {
        ShareStateBatch[] kept = Batches.Where(batch => batch.FirstOffset < endOffset)
            .ToArray(batch => batch with { LastOffset = Math.Min(batch.LastOffset, endOffset - 1) });
        long completeCount = kept.Where(static batch => batch.IsComplete).Sum(static batch => batch.LastOffset - batch.FirstOffset + 1);
        return this with { StartOffset = Math.Min(StartOffset, endOffset), DeliveryCompleteCount = (int)completeCount, Batches = kept };
    }

    /// <summary>
    /// The state after an update record. Fields that the update omits are kept, but the delivery complete count always goes with its start
    /// offset.
    /// </summary>
    public ShareState With(ShareUpdateValue value)
    {
        bool hasStartOffset = value.StartOffset != Unset;
        long startOffset = hasStartOffset ? value.StartOffset : StartOffset;
        return this with
        {
            LeaderEpoch = value.LeaderEpoch == Unset ? LeaderEpoch : value.LeaderEpoch,
            StartOffset = startOffset,
            DeliveryCompleteCount = hasStartOffset || value.DeliveryCompleteCount != Unset
                ? value.DeliveryCompleteCount : DeliveryCompleteCount,
            Batches = value.StateBatches.Length == 0 && startOffset == StartOffset ? Batches
                : ShareStateBatch.Merge(
                    Batches.Concat(value.StateBatches.Select(static batch =>
                        new ShareStateBatch(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount))), startOffset),
        };
    }
}
