using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>The committed offsets that a shard has deleted with their topic. The broker may keep them for a restore.</summary>
/// <param name="Before">The image in which the shard last saw the topic.</param>
public sealed record OffsetsDropped(TopicImage Topic, MetadataImage Before, DeletedTopicFile.OffsetData[] Offsets) : ShardEffect;
