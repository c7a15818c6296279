namespace KafkaCompatBroker.Coordinators;

/// <summary>An action outside the shard, to be run once the records of the step that requested it are committed.</summary>
public abstract record ShardEffect;
