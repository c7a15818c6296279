namespace KafkaCompatBroker.Replication;

/// <summary>The offsets and last epoch of a follower's log.</summary>
/// <param name="LogEndOffset">Offset of the next record.</param>
/// <param name="LastEpoch">The latest leader epoch in the log, -1 when there is none.</param>
public readonly record struct FollowerPosition(long LogStartOffset, long LogEndOffset, int LastEpoch);
