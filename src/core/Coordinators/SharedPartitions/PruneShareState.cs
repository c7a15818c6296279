namespace KafkaCompatBroker.Coordinators.SharedPartitions;

/// <summary>Every state of the shard has a snapshot at or after an offset, so the log before it can be deleted.</summary>
/// <param name="Offset">The first offset that is needed.</param>
public sealed record PruneShareState(long Offset) : ShardEffect;
