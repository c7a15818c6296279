using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>The bounds on the state that clients create on this broker. A start loads that state again, so it must always fit.</summary>
public sealed class StateBounds(StateMemoryConfig config, LogStore logs, TimeProvider time, ILogger logger)
{
    public bool AreLifted { get; } = config.Bytes is null;

    public StateBound Partitions { get; } = new PartitionBound(logs, config.PartitionBytes, time, logger);

    public ProducerBound Producers { get; } = new(logs.Producers, time, logger);

    public CoordinatorBound Groups { get; } = new(
        "groups", "Reuse group ids, and delete unused groups with kafka-consumer-groups.sh --delete.", config.GroupBytes, time, logger);

    public CoordinatorBound TransactionalIds { get; } = new(
        "transactional ids", "Reuse them, or lower transactional.id.expiration.ms.", config.TransactionalIdBytes, time, logger);

    public IReadOnlyList<StateBound> All => [Partitions, Producers, Groups, TransactionalIds];
}
