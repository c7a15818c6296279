namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>A change of a <see cref="DeliveryWindow"/> that must be written to the share coordinator.</summary>
public sealed class DeliveryChange
{
    private readonly List<ShareStateBatch> _done = [];

    /// <summary>True when there is nothing to write.</summary>
    public bool IsEmpty => _done.Count == 0 && Pending.Count == 0;

    /// <summary>The offset ranges with their new states.</summary>
    public IEnumerable<ShareStateBatch> Batches => _done.Concat(Pending.Select(static range => range.As(range.Next ?? range.State)));

    /// <summary>Ranges whose state changes only once the write has succeeded.</summary>
    internal List<DeliveryRange> Pending { get; } = [];

    internal void AddDone(DeliveryRange range) =>
        _done.Add(range.As(range.State == DeliveryState.Missing ? DeliveryState.Archived : range.State));
}
