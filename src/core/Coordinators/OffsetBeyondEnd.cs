using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators;

/// <summary>Where the log of a partition ends after its recovery.</summary>
public readonly record struct RecoveredEnd(Uuid TopicId, long Offset);

/// <summary>
/// The position of a group after records that a power failure has removed. New records get their offsets, so the group would skip them.
/// </summary>
/// <param name="Offset">The committed offset, or the offset after the last record that a share group has state for.</param>
/// <param name="Correction">The record that lowers it to <paramref name="EndOffset"/>.</param>
public sealed record OffsetBeyondEnd(string GroupId, TopicPartition Partition, long Offset, long EndOffset, CoordinatorRecord Correction);
