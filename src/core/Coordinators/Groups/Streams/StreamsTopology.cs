using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupTopologyValue;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// An application's topology as members send it and the log stores it: subtopologies with their source topics and internal topics.
/// </summary>
internal static class StreamsTopology
{
    /// <summary>The topology of a heartbeat as it is kept.</summary>
    public static StreamsGroupTopologyValue Of(StreamsGroupHeartbeatRequest.TopologyData topology) => new()
    {
        Epoch = topology.Epoch,
        Subtopologies = topology.Subtopologies.ToArray(static part => new Subtopology
        {
            SubtopologyId = part.SubtopologyId,
            SourceTopics = part.SourceTopics,
            SourceTopicRegex = part.SourceTopicRegex,
            StateChangelogTopics = part.StateChangelogTopics.ToArray(Of),
            RepartitionSinkTopics = part.RepartitionSinkTopics,
            RepartitionSourceTopics = part.RepartitionSourceTopics.ToArray(Of),
            CopartitionGroups = part.CopartitionGroups.ToArray(static group => new CopartitionGroup
            {
                SourceTopics = group.SourceTopics,
                SourceTopicRegex = group.SourceTopicRegex,
                RepartitionSourceTopics = group.RepartitionSourceTopics,
            }),
        }),
    };

    /// <summary>Names of the topics that the tasks of a subtopology read.</summary>
    public static IEnumerable<string> Sources(this Subtopology part) =>
        part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static topic => topic.Name));

    /// <summary>Names of all topics without which the application cannot run.</summary>
    public static IEnumerable<string> RequiredTopics(this StreamsGroupTopologyValue topology) => topology.Subtopologies
        .SelectMany(static part => part.Sources().Concat(part.StateChangelogTopics.Select(static topic => topic.Name)))
        .Distinct(StringComparer.Ordinal);

    /// <summary>The subtopology that reads a topic; null when none does.</summary>
    public static Subtopology? ReaderOf(this StreamsGroupTopologyValue topology, string topic) =>
        Array.Find(topology.Subtopologies, part => part.Sources().Contains(topic));

    /// <summary>
    /// True when both are equal, ignoring the order of subtopologies, topic configs, copartition groups and the topics in each of those.
    /// </summary>
    public static bool IsSameAs(this StreamsGroupTopologyValue one, StreamsGroupTopologyValue other) =>
        CoordinatorRecords.WriteValue(InOrder(one), 0).AsSpan().SequenceEqual(CoordinatorRecords.WriteValue(InOrder(other), 0));

    private static StreamsGroupTopologyValue InOrder(StreamsGroupTopologyValue topology) => new()
    {
        Epoch = topology.Epoch,
        Subtopologies = topology.Subtopologies.OrderBy(static part => part.SubtopologyId, StringComparer.Ordinal)
            .ToArray(static part => new Subtopology
            {
                SubtopologyId = part.SubtopologyId,
                SourceTopics = part.SourceTopics,
                SourceTopicRegex = part.SourceTopicRegex,
                StateChangelogTopics = part.StateChangelogTopics.ToArray(InOrder),
                RepartitionSinkTopics = part.RepartitionSinkTopics,
                RepartitionSourceTopics = part.RepartitionSourceTopics.ToArray(InOrder),
                CopartitionGroups = [.. part.CopartitionGroups.Select(InOrder).OrderBy(SortKey, StringComparer.Ordinal)],
            }),
    };

    private static CopartitionGroup InOrder(CopartitionGroup group) => new()
    {
        SourceTopics = [.. group.SourceTopics.Order()],
        SourceTopicRegex = [.. group.SourceTopicRegex.Order()],
        RepartitionSourceTopics = [.. group.RepartitionSourceTopics.Order()],
    };

    private static string SortKey(CopartitionGroup group) =>
        $"{string.Join(',', group.SourceTopics)};{string.Join(',', group.SourceTopicRegex)};"
        + string.Join(',', group.RepartitionSourceTopics);

    private static TopicInfo InOrder(TopicInfo topic) => new()
    {
        Name = topic.Name,
        Partitions = topic.Partitions,
        ReplicationFactor = topic.ReplicationFactor,
        TopicConfigs = [.. topic.TopicConfigs.OrderBy(static config => config.Key, StringComparer.Ordinal)],
    };

    private static TopicInfo Of(StreamsGroupHeartbeatRequest.TopicInfo topic) => new()
    {
        Name = topic.Name,
        Partitions = topic.Partitions,
        ReplicationFactor = topic.ReplicationFactor,
        TopicConfigs = topic.TopicConfigs.ToArray(static config => new TopicConfig { Key = config.Key, Value = config.Value }),
    };
}
