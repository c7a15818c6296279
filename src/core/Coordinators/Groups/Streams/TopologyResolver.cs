using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupTopologyValue;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// Computes the tasks of a topology in a cluster, and the partition counts of its internal topics. An internal topic gets as many
/// partitions as the topics that feed it, and copartitioned topics all get the same count.
/// </summary>
internal sealed class TopologyResolver
{
    private const int NamesShown = 3;
    private const short DefaultReplicationFactor = -1;

    // The task count is subtopologies times partitions, so a small request could otherwise exhaust memory.
    private const int TasksMax = 250_000;

    private readonly StreamsGroupTopologyValue _topology;
    private readonly MetadataImage _image;
    private readonly bool _isKafkasRule;
    private readonly Subtopology[] _parts;

    // Partition counts of the internal topics.
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);

    private TopologyResolver(StreamsGroupTopologyValue topology, MetadataImage image, bool isKafkasRule)
    {
        _topology = topology;
        _image = image;
        _isKafkasRule = isKafkasRule;
        _parts = isKafkasRule ? RepartitionCounts.InKafkasOrder(topology.Subtopologies) : topology.Subtopologies;
    }

    private IEnumerable<TopicInfo> RepartitionTopics =>
        _topology.Subtopologies.SelectMany(static part => part.RepartitionSourceTopics);

    public static ResolvedTopology Resolve(StreamsGroupTopologyValue topology, MetadataImage image)
    {
        ResolvedTopology resolved = new TopologyResolver(topology, image, isKafkasRule: true).Resolve();
        if (!HasWrongCounts(resolved)) return resolved;
        ResolvedTopology earlier = new TopologyResolver(topology, image, isKafkasRule: false).Resolve();
        return HasWrongCounts(earlier) ? resolved : earlier;
    }

    private static bool HasWrongCounts(ResolvedTopology resolved) => resolved.Problem?.Status == StreamsStatus.IncorrectlyPartitionedTopics;

    private static ResolvedTopology Unequal(string detail) => ResolvedTopology.Failed(StreamsStatus.IncorrectlyPartitionedTopics, detail);

    /// <summary>The first names, and how many more there are.</summary>
    private static string Summary(string[] names) =>
        string.Join(
            ", ", names.Take(NamesShown)) + (names.Length > NamesShown ? $" and {names.Length - NamesShown} additional topics" : "");

    private ResolvedTopology Resolve()
    {
        string[] missing = [.. _topology.Subtopologies.SelectMany(static part => part.SourceTopics)
            .Where(name => _image.Topic(name) is null).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        if (missing.Length > 0)
        {
            return ResolvedTopology.Failed(StreamsStatus.MissingSourceTopics, $"Source topics {Summary(missing)} are missing.");
        }

        if ((CountRepartitionTopics() ?? CheckParts()) is { } fault)
        {
            return ResolvedTopology.Failed(StreamsStatus.IncorrectlyPartitionedTopics, fault, isPermanent: true);
        }

        if (EqualizeJoined() is { } problem) return Unequal(problem);
        foreach (Subtopology part in _topology.Subtopologies)
        {
            int tasks = TaskCount(part);
            foreach (string changelog in part.StateChangelogTopics.Select(static topic => topic.Name).Except(part.Sources()))
            {
                _counts[changelog] = Math.Max(tasks, _counts.GetValueOrDefault(changelog));
            }
        }

        foreach ((string name, int count) in _counts.OrderBy(static topic => topic.Key, StringComparer.Ordinal))
        {
            if (_image.Topic(name) is { } topic && topic.Partitions.Length != count)
            {
                return Unequal(
                    $"Existing topic {name} has different number of partitions: expected {count}, found {topic.Partitions.Length}");
            }
        }

        ResolvedTopology resolved = Resolved([.. _topology.Subtopologies
            .SelectMany(static part => part.RepartitionSourceTopics.Concat(part.StateChangelogTopics))
            .Where(topic => _image.Topic(topic.Name) is null).DistinctBy(static topic => topic.Name)
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal)]);
        return !resolved.IsReady || resolved.Parts.Values.Sum(static part => (long)part.TaskCount) <= TasksMax ? resolved
            : ResolvedTopology.Failed(
                StreamsStatus.IncorrectlyPartitionedTopics, $"A topology may have {TasksMax} tasks.", isPermanent: true);
    }

    private ResolvedTopology Resolved(TopicInfo[] missing) => new(
        _topology.Subtopologies.ToDictionary(
            static part => part.SubtopologyId,
            part => new ResolvedSubtopology(
                TaskCount(part), part.StateChangelogTopics.Length > 0,
                part.RepartitionSourceTopics.Concat(part.StateChangelogTopics).Select(static topic => topic.Name)
                    .Distinct(StringComparer.Ordinal).ToDictionary(static name => name, name => CountOf(name) ?? 0))),
        missing.ToArray(topic => new CreateTopicsRequest.CreatableTopic
        {
            Name = topic.Name,
            NumPartitions = CountOf(topic.Name) ?? 0,
            ReplicationFactor = topic.ReplicationFactor == 0 ? DefaultReplicationFactor : topic.ReplicationFactor,
            Configs = topic.TopicConfigs.ToArray(static config => new CreateTopicsRequest.CreatableTopicConfig
            {
                Name = config.Key,
                Value = config.Value,
            }),
        }),
        missing.Length == 0 ? null : new TopologyProblem(
            StreamsStatus.MissingInternalTopics,
            $"Internal topics are missing: {Summary(missing.ToArray(static topic => topic.Name))}"));

    private int? CountOf(string topic) =>
        _counts.TryGetValue(topic, out int count) ? count : _image.Topic(topic)?.Partitions.Length;

    private int TaskCount(Subtopology part) => part.Sources().Select(CountOf).Max() ?? 0;

    /// <summary>A repartition topic has the number of partitions that the application wants, or one from its sources.</summary>
    /// <returns>What is wrong with the topology; null when all is well.</returns>
    private string? CountRepartitionTopics()
    {
        HashSet<string> open = new(StringComparer.Ordinal);
        foreach (TopicInfo topic in RepartitionTopics)
        {
            if (topic.Partitions > 0) _counts[topic.Name] = topic.Partitions;
            else open.Add(topic.Name);
        }

        if (!open.IsSubsetOf(_topology.Subtopologies.SelectMany(static part => part.RepartitionSinkTopics)))
        {
            return "Failed to compute number of partitions for all repartition topics, because a repartition source topic is never used "
                + "as a sink topic.";
        }

        if (_isKafkasRule) RepartitionCounts.ByFirstWriter(_parts, open, _counts, CountOf);
        else RepartitionCounts.ByWidestSource(_parts, open, _counts, CountOf);
        return open.Count == 0 ? null
            : "Failed to compute number of partitions for all repartition topics. There may be loops in the topology that cannot be "
                + "resolved.";
    }

    private string? CheckParts()
    {
        HashSet<string> ids = [];
        foreach (Subtopology part in _topology.Subtopologies)
        {
            if (!part.Sources().Any()) return $"No source topics found for subtopology {part.SubtopologyId}";
            if (!ids.Add(part.SubtopologyId)) return $"There are two subtopologies {part.SubtopologyId}.";
        }

        return null;
    }

    /// <summary>Copartitioned topics must have the same partition count; those without an explicit count follow the others.</summary>
    /// <returns>What is wrong with the topics; null when all is well.</returns>
    private string? EqualizeJoined()
    {
        HashSet<string> fixedCountTopics = [.. RepartitionTopics.Where(static topic => topic.Partitions > 0)
            .Select(static topic => topic.Name)];
        foreach (Subtopology part in _parts)
        {
            foreach (CopartitionGroup group in part.CopartitionGroups)
            {
                string[] read = group.SourceTopics.ToArray(index => part.SourceTopics[index]);
                string[] made = group.RepartitionSourceTopics.ToArray(index => part.RepartitionSourceTopics[index].Name);
                string[] leading = read.Length > 0 ? read : [.. made.Where(fixedCountTopics.Contains)];
                if (leading.Length == 0) leading = made;
                else if (leading.DistinctBy(CountOf).Count() > 1) return Differing(leading);
                if (leading.Length == 0) continue;

                // Among repartition topics alone, Kafka goes by those that exist.
                int count = leading.Max(topic => _isKafkasRule && !fixedCountTopics.Contains(topic)
                    ? _image.Topic(topic)?.Partitions.Length ?? CountOf(topic) : CountOf(topic)) ?? 0;
                foreach (string topic in made)
                {
                    if (fixedCountTopics.Contains(topic) && CountOf(topic) != count)
                    {
                        return $"Number of partitions [{CountOf(topic)}] of repartition topic [{topic}] doesn't match number of "
                            + $"partitions [{count}] of the source topic.";
                    }

                    _counts[topic] = count;
                }
            }
        }

        return null;
    }

    private string Differing(string[] topics) => "Following topics do not have the same number of partitions: [{"
        + string.Join(", ", topics.Order(StringComparer.Ordinal).Select(topic => $"{topic}={CountOf(topic)}")) + "}]";
}
