namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>What the share coordinator has to be told about a <see cref="DeliveryWindow"/>.</summary>
public sealed class DeliveryChange
{
    private readonly List<ShareStateBatch> _done = [];

    /// <summary>True when there is nothing to tell.</summary>
    public bool IsEmpty => _done.Count == 0 && Pending.Count == 0;

    /// <summary>The records and what becomes of them.</summary>
    public IEnumerable<ShareStateBatch> Batches => _done.Concat(Pending.Select(static range => range.As(range.Next ?? range.State)));

    /// <summary>Ranges that change only when it is written.</summary>
    internal List<DeliveryRange> Pending { get; } = [];

    internal void AddDone(DeliveryRange range) =>
        _done.Add(range.As(range.State == DeliveryState.Missing ? DeliveryState.Archived : range.State));
}
