using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// The embedded consumer protocol of classic groups: member metadata and assignments are a version followed by a message.
/// </summary>
public static class ConsumerProtocol
{
    /// <summary>Protocol type of consumers.</summary>
    public const string Type = "consumer";

    /// <summary>Version in which a member wrote its subscription, and so understands an assignment.</summary>
    public static short VersionOf(ReadOnlyMemory<byte> subscription)
    {
        if (subscription.Length < sizeof(short)) return 0;
        WireReader reader = new(subscription);
        return short.Clamp(reader.ReadInt16(), 0, ConsumerProtocolAssignment.HighestVersion);
    }

    /// <summary>Writes an assignment; topics that are gone are left out.</summary>
    internal static byte[] WriteAssignment(PartitionsByTopic partitions, short version, MetadataImage image)
    {
        ConsumerProtocolAssignment assignment = new()
        {
            AssignedPartitions = partitions.Topics
                .Select(topic => (image.Topic(topic.Topic)?.Name, topic.Partitions))
                .Where(static topic => topic.Name is not null)
                .ToArray(static topic =>
                    new ConsumerProtocolAssignment.TopicPartition { Topic = topic.Name!, Partitions = topic.Partitions }),
        };
        WireBuffer buffer = new();
        try
        {
            buffer.WriteInt16(version);
            assignment.Write(buffer, version);
            return buffer.ToArray();
        }
        finally
        {
            buffer.Dispose();
        }
    }

    /// <summary>Partitions by topic id; topics that do not exist are left out.</summary>
    internal static PartitionsByTopic Resolve(IEnumerable<(string Topic, int[] Partitions)> partitions, MetadataImage image) =>
        PartitionsByTopic.Of(partitions
        .Select(topic => (image.Topic(topic.Topic), topic.Partitions))
        .Where(static topic => topic.Item1 is not null)
        .Select(static topic => (topic.Item1!.Id, (IEnumerable<int>)topic.Partitions)));
}
