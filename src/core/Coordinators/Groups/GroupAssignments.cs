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
        ClassicGroup { Type: ConsumerProtocol.Type } classic =>
            classic.Members.All.SelectMany(static member => Read(member.Assignment) ?? []),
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

    /// <summary>
    /// How many partitions each subscribed topic had when the group's assignment was made. A topic is left out if that is in doubt.
    /// </summary>
    public static IEnumerable<(TopicImage Topic, int Count)> PartitionCountsOf(Group group, MetadataImage image) => group switch
    {
        ClassicGroup { Type: ConsumerProtocol.Type, IsProvisional: false } classic => PartitionCountsOf(classic, image),

        // While an assignment is due, the old one lacks new subscriptions and the partitions of members that have left.
        ConsumerGroup consumer when consumer.TargetEpoch == consumer.Epoch => PartitionCountsOf(consumer, image),
        _ => [],
    };

    private static IEnumerable<(TopicImage Topic, int Count)> PartitionCountsOf(ConsumerGroup group, MetadataImage image)
    {
        Dictionary<Uuid, int> counts = group.Targets.Values.SelectMany(static target => target.Topics)
            .AggregateBy(static each => each.Topic, 0, static (count, each) => Math.Max(count, each.Partitions[^1] + 1)).ToDictionary();
        return group.SubscribedTopics().Select(image.Topic).OfType<TopicImage>()
            .Select(topic => (topic, counts.GetValueOrDefault(topic.Id)));
    }

    // A client has made this assignment, so a topic that it lacks altogether may be an old one.
    private static IEnumerable<(TopicImage Topic, int Count)> PartitionCountsOf(ClassicGroup classic, MetadataImage image)
    {
        List<TopicPartition> known = [];
        foreach (ClassicMember member in classic.Members.All)
        {
            // In a cooperative rebalance, a partition that changes hands is assigned to nobody for one generation.
            IEnumerable<TopicPartition>? owned = ConsumerMessages.ReadSubscription(member.MetadataFor(classic.ProtocolName))
                ?.OwnedPartitions.SelectMany(static topic => topic.Partitions, static (topic, at) => new TopicPartition(topic.Topic, at));
            if (owned is null || Read(member.Assignment) is not { } assigned) return [];
            known.AddRange(assigned.Concat(owned));
        }

        return from counted in known.AggregateBy(static name => name.Topic, 0, static (most, name) => Math.Max(most, name.Partition + 1))
               let topic = image.Topic(counted.Key)
               where topic is not null && counted.Value > 0 && classic.IsSubscribedTo(topic.Name)
               select (topic, counted.Value);
    }

    /// <summary>Null if the assignment is not that of a consumer.</summary>
    private static IEnumerable<TopicPartition>? Read(byte[] assignment)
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
            return null;
        }
    }
}
