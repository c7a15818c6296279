using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Partitions.Elections;

/// <summary>Offsets that a log once had, and that no replica could give back; both ends are inclusive.</summary>
public sealed record LostOffsets(TopicPartition Partition, long FirstOffset, long LastOffset);
