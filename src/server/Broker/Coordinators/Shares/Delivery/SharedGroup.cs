using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>The sessions and share partitions of one group on this broker; guarded by the lock of <see cref="ShareDelivery"/>.</summary>
internal sealed class SharedGroup
{
    public Dictionary<string, ShareSession> Sessions { get; } = new(StringComparer.Ordinal);

    public Dictionary<(Uuid Topic, int Partition), SharedPartition> Partitions { get; } = [];
}
