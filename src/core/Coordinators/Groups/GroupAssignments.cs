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
    private const short FirstVersionWithOwned = 1;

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
    public static IEnumerable<(TopicImage Topic, int Width)> WidthsOf(Group group, MetadataImage image) => group switch
    {
        ClassicGroup { Type: ConsumerProtocol.Type, StateSinceMs: >= 0 } classic => WidthsOf(classic, image),

        // While an assignment is due, the old one lacks new subscriptions and the partitions of members that have left.
        ConsumerGroup consumer when consumer.TargetEpoch == consumer.Epoch => WidthsOf(consumer, image),
        _ => [],
    };

    private static IEnumerable<(TopicImage Topic, int Width)> WidthsOf(ConsumerGroup group, MetadataImage image)
    {
        Dictionary<Uuid, int> widths = group.Targets.Values.SelectMany(static target => target.Topics)
            .AggregateBy(static each => each.Topic, 0, static (width, each) => Math.Max(width, each.Partitions[^1] + 1)).ToDictionary();
        return group.SubscribedTopics().Select(image.Topic).OfType<TopicImage>()
            .Select(topic => (topic, widths.GetValueOrDefault(topic.Id)));
    }

    // A client has made this assignment, so a topic that it lacks altogether may be an old one.
    private static IEnumerable<(TopicImage Topic, int Width)> WidthsOf(ClassicGroup classic, MetadataImage image)
    {
        List<TopicPartition> known = [];
        foreach (ClassicMember member in classic.Members.All)
        {
            // In a cooperative rebalance, a partition that changes hands is assigned to nobody for one generation.
            IEnumerable<TopicPartition>? owned = ReadOwned(member.MetadataFor(classic.ProtocolName));
            if (owned is null || Read(member.Assignment) is not { } assigned) return [];
            known.AddRange(assigned.Concat(owned));
        }

        return from width in known.AggregateBy(static name => name.Topic, 0, static (width, name) => Math.Max(width, name.Partition + 1))
               let topic = image.Topic(width.Key)
               where topic is not null && width.Value > 0 && classic.IsSubscribedTo(topic.Name)
               select (topic, width.Value);
    }

    /// <summary>Null if the subscription is not that of a consumer.</summary>
    private static IEnumerable<TopicPartition>? ReadOwned(byte[] subscription)
    {
        WireReader reader = new(subscription);
        try
        {
            short version = short.Clamp(reader.ReadInt16(), 0, FirstVersionWithOwned);
            return ConsumerProtocolSubscription.Read(ref reader, version).OwnedPartitions
                .SelectMany(static topic => topic.Partitions, static (topic, index) => new TopicPartition(topic.Topic, index));
        }
        catch (WireFormatException)
        {
            return null;
        }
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
