using KafkaCompatBroker.Coordination.Coordinators;

namespace KafkaCompatBroker.Coordination.SharedPartitions;

/// <summary>Every state of the shard has a snapshot at or behind an offset: the log before it can go.</summary>
/// <param name="Offset">The first offset that is needed.</param>
public sealed record PruneShareState(long Offset) : ShardEffect;
