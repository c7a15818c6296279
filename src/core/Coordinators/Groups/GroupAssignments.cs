using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Coordinators.Groups.Streams;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>The partitions that the members of a group consume, for the groups that commit offsets.</summary>
internal static class GroupAssignments
{
    /// <summary>Those that exist, each once.</summary>
    public static IEnumerable<TopicPartition> PartitionsOf(Group group, MetadataImage image) => (group switch
    {
        ClassicGroup { Type: ConsumerProtocol.Type } classic => classic.Members.All.SelectMany(static member => Read(member.Assignment)),
        ConsumerGroup consumer =>
            from member in consumer.Members
            from assigned in member.Assigned.All
            select new TopicPartition(image.Topic(assigned.Topic)?.Name ?? "", assigned.Partition),
        StreamsGroup { Topology: { } topology } streams =>
            from task in streams.Members.SelectMany(static member => member.Assigned.Active.All)
            join part in topology.Subtopologies on task.Subtopology equals part.SubtopologyId
            from topic in part.Sources()
            select new TopicPartition(topic, task.Partition),
        _ => [],
    }).Where(name => image.Topic(name.Topic)?.Partition(name.Partition) is not null).Distinct();

    /// <inheritdoc cref="GroupProgress.AssignedMs"/>
    public static long TimeOf(Group group) => group switch
    {
        ClassicGroup classic => classic.StateSinceMs,
        ConsumerGroup consumer => consumer.TargetTimestampMs,
        StreamsGroup streams => streams.TargetTimestampMs,
        _ => 0,
    };

    private static IEnumerable<TopicPartition> Read(byte[] assignment)
    {
        if (assignment.Length <= sizeof(short)) return [];
        WireReader reader = new(assignment.AsMemory(sizeof(short)));
        try
        {
            // Every version begins as version 0 does.
            return ConsumerProtocolAssignment.Read(ref reader, 0).AssignedPartitions
                .SelectMany(static topic => topic.Partitions, static (topic, index) => new TopicPartition(topic.Topic, index));
        }
        catch (WireFormatException)
        {
            return [];
        }
    }
}
