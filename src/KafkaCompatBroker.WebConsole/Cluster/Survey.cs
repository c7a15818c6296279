using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>The cluster at one moment as one visitor may see it, from a handful of requests to each broker. Never changed.</summary>
internal sealed class Survey
{
    public required long AtMs { get; init; }

    public required DescribeClusterResponse Cluster { get; init; }

    public required Topic[] Topics { get; init; }

    public required List<LedPartition> Partitions { get; init; }

    public required Dictionary<TopicPartition, OffsetRange> Ranges { get; init; }

    public required Dictionary<string, GroupFacts> Groups { get; init; }

    /// <summary>By broker; empty for a visitor who may not describe the cluster.</summary>
    public required Dictionary<int, DescribeLogDirsResponse.DescribeLogDirsResult[]> Directories { get; init; }

    /// <summary>Brokers that are in the cluster and did not answer.</summary>
    public required int[] Silent { get; init; }

    public Rights Rights => new(Cluster.ClusterAuthorizedOperations);

    /// <summary>The bytes of each partition, by its largest replica.</summary>
    private Dictionary<TopicPartition, long> Sizes => field ??= new(
        Directories.Values.SelectMany(static all => all).SelectMany(static directory => directory.Topics)
            .SelectMany(static topic => topic.Partitions, static (topic, replica) => (topic.Name, replica))
            .AggregateBy(
                static one => new TopicPartition(one.Name, one.replica.PartitionIndex), 0L,
                static (largest, one) => Math.Max(largest, one.replica.PartitionSize)));

    /// <summary>By topic, the groups that have offsets in it, with their lag there.</summary>
    public ILookup<string, (GroupFacts Group, long? Lag)> Readers => field ??= Groups.Values
        .SelectMany(static one => one.Positions.GroupBy(static at => at.Partition.Topic), static (one, topic) => (one, topic))
        .ToLookup(static pair => pair.topic.Key, static pair => (pair.one, pair.topic.Total(static at => at.Lag)));

    public long? BytesOf(TopicPartition partition) => Sizes.TryGetValue(partition, out long bytes) ? bytes : null;

    public static async Task<Survey> TakeAsync(ClusterLink link, long nowMs)
    {
        DescribeClusterResponse cluster = await link.DescribeAsync().ConfigureAwait(false);
        Topic[] topics = await link.FindTopicsAsync().ConfigureAwait(false);
        List<LedPartition> partitions = [.. topics.SelectMany(LedPartition.AllOf)];
        int[] live = [.. cluster.Brokers.Where(static one => !one.IsFenced).Select(static one => one.BrokerId)];
        // Before the ends of the logs, so that no group seems to be ahead of them.
        CoordinatedGroups?[] answers = await Task.WhenAll(live.Select(id => CoordinatedGroups.AskAsync(link, id))).ConfigureAwait(false);
        CoordinatedGroups[] coordinated = [.. answers.OfType<CoordinatedGroups>()];
        int[] answering = [.. coordinated.Select(static one => one.Broker)];
        bool seesDirectories = new Rights(cluster.ClusterAuthorizedOperations).Has(AclOperation.Describe);
        var ranges = await link.FindRangesAsync(partitions.FindAll(one => answering.Contains(one.Leader))).ConfigureAwait(false);
        return new Survey
        {
            AtMs = nowMs,
            Cluster = cluster,
            Topics = topics,
            Partitions = partitions,
            Ranges = ranges,
            Groups = Place(coordinated, partitions, ranges),
            Directories = await DescribeDirectoriesAsync(link, seesDirectories ? answering : []).ConfigureAwait(false),
            Silent = [.. live.Except(answering)],
        };
    }

    private static async Task<Dictionary<int, DescribeLogDirsResponse.DescribeLogDirsResult[]>> DescribeDirectoriesAsync(
        ClusterLink link, int[] brokers)
    {
        DescribeLogDirsResponse?[] answers = await Task.WhenAll(brokers.Select(
            id => link.TryAskAsync<DescribeLogDirsRequest, DescribeLogDirsResponse>(new() { Topics = null }, id))).ConfigureAwait(false);
        return brokers.Zip(answers).Where(static one => one.Second is { ErrorCode: ErrorCode.None })
            .ToDictionary(static one => one.First, static one => one.Second!.Results);
    }

    private static Dictionary<string, GroupFacts> Place(
        CoordinatedGroups[] coordinated, List<LedPartition> partitions, Dictionary<TopicPartition, OffsetRange> ranges)
    {
        var byId = partitions.ToDictionary(static one => (one.TopicId, one.Index));
        var byName = partitions.ToDictionary(static one => one.Key);
        Dictionary<string, GroupFacts> groups = [];
        foreach (CoordinatedGroups broker in coordinated)
        {
            foreach (ListGroupsResponse.ListedGroup one in broker.Listed)
            {
                IEnumerable<GroupPosition> positions =
                    from commit in broker.Commits[one.GroupId]
                    let partition = byId.GetValueOrDefault((commit.TopicId, commit.Partition))
                        ?? byName.GetValueOrDefault(new(commit.Topic, commit.Partition))
                    where partition is not null
                    select new GroupPosition(partition, commit.Offset, ranges.GetValueOrDefault(partition.Key));
                groups[one.GroupId] = new(one.GroupId, one.GroupType.ToLowerInvariant(), one.GroupState, broker.Broker, [.. positions]);
            }
        }

        return groups;
    }
}
