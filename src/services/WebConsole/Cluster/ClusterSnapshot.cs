using System.Collections.Concurrent;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>The cluster at one moment as one user may see it, from a few requests to each broker. Thread-safe.</summary>
internal sealed class ClusterSnapshot
{
    // With their entries in the dictionaries and look-ups. A partition has its metadata, its offsets, its sizes and its rates.
    private const long PartitionBytes = 800;
    private const long GroupBytes = 400;
    private const long PositionBytes = 182;

    public required long AtMs { get; init; }

    public required DescribeClusterResponse Cluster { get; init; }

    public required Topic[] Topics { get; init; }

    public required List<LedPartition> Partitions { get; init; }

    public required Dictionary<TopicPartition, OffsetRange> Ranges { get; init; }

    public required Dictionary<string, GroupSummary> Groups { get; init; }

    /// <summary>By broker; empty for a user who may not describe the cluster.</summary>
    public required Dictionary<int, DescribeLogDirsResponse.DescribeLogDirsResult[]> Directories { get; init; }

    /// <summary>Brokers that are in the cluster and did not respond.</summary>
    public required int[] Unresponsive { get; init; }

    /// <summary>Brokers that listed their groups, but not the offsets of those.</summary>
    public required int[] WithoutOffsets { get; init; }

    /// <summary>Whether every coordinator has returned all its groups.</summary>
    public required bool HasAllGroups { get; init; }

    /// <summary>If not, a sum of lags is too low.</summary>
    public bool HasAllLags => HasAllGroups && Groups.Values.All(static group => group.Positions.All(static at => at.Log is not null));

    public AuthorizedOperations AuthorizedOperations => new(Cluster.ClusterAuthorizedOperations);

    /// <summary>The bytes of each partition, by its largest replica.</summary>
    private Dictionary<TopicPartition, long> Sizes => field ??= new(
        Directories.Values.SelectMany(static all => all).SelectMany(static directory => directory.Topics)
            .SelectMany(static topic => topic.Partitions, static (topic, replica) => (topic.Name, replica))
            .AggregateBy(
                static entry => new TopicPartition(entry.Name, entry.replica.PartitionIndex), 0L,
                static (largest, entry) => Math.Max(largest, entry.replica.PartitionSize)));

    /// <summary>By topic, the groups that have offsets in it, with their lag there.</summary>
    public ILookup<string, (GroupSummary Group, LagSum Sum)> Readers => field ??= Groups.Values
        .SelectMany(
            static summary => summary.Positions.GroupBy(static at => at.Partition.Topic), static (summary, topic) => (summary, topic))
        .ToLookup(static pair => pair.topic.Key, static pair => (pair.summary, LagSum.Of(pair.topic)));

    /// <summary>By topic, of the groups in this snapshot.</summary>
    public Dictionary<string, LastUse> LastCommits => field ??= Groups.Values.SelectMany(static summary => summary.Positions)
        .Where(static at => at.Committed is not null)
        .GroupBy(static at => at.Partition.Topic, static at => LastUse.At(at.CommittedMs))
        .ToDictionary(static topic => topic.Key, LastUse.Latest);

    /// <summary>By topic, as far as a call has asked for them.</summary>
    public ConcurrentDictionary<string, LastUse> LastWrites { get; } = new();

    public long EstimateBytes() =>
        (Partitions.Count * PartitionBytes) + Groups.Values.Sum(static group => GroupBytes + (group.Positions.Count * PositionBytes));

    public long? BytesOf(TopicPartition partition) => Sizes.TryGetValue(partition, out long bytes) ? bytes : null;

    /// <param name="image">Says which brokers coordinate groups, and which measure lag. Without it, no lag is measured.</param>
    /// <param name="earlier">The previous snapshot, which shows whether share groups have advanced.</param>
    public static async Task<ClusterSnapshot> TakeAsync(
        ClusterLink link, long wallClockMs, MetadataImage? image, ClusterSnapshot? earlier = null)
    {
        DescribeClusterResponse cluster = await link.DescribeAsync().WithoutHostPool();
        Topic[] topics = await link.FindTopicsAsync().WithoutHostPool();
        List<LedPartition> partitions = [.. topics.SelectMany(LedPartition.AllOf)];
        int[] live = cluster.Brokers.Where(static broker => !broker.IsFenced).ToArray(static broker => broker.BrokerId);
        // Before the ends of the logs, so that no group seems to be ahead of them.
        CoordinatedGroups?[] responses =
            await Task.WhenAll(live.ToArray(id => CoordinatedGroups.SendAsync(link, id, image))).WithoutHostPool();
        CoordinatedGroups[] coordinated = [.. responses.OfType<CoordinatedGroups>()];
        int[] responding = coordinated.ToArray(static groups => groups.Broker);
        bool seesDirectories = new AuthorizedOperations(cluster.ClusterAuthorizedOperations).Has(AclOperation.Describe);
        var ranges = await link.FindRangesAsync(partitions.FindAll(partition => responding.Contains(partition.Leader))).WithoutHostPool();
        IEnumerable<ReadPosition> unmeasured =
            from broker in coordinated
            from commit in broker.Commits.SelectMany(static commits => commits)
            where !(commit.Measured?.Lag >= 0) && ranges.ContainsKey(commit.Key) && commit.PositionIn(ranges[commit.Key]) >= 0
            select new ReadPosition(commit.Key, commit.PositionIn(ranges[commit.Key]));
        var unread = image is null ? [] : await link.FindUnreadAsync(image, unmeasured).WithoutHostPool();
        return new ClusterSnapshot
        {
            AtMs = wallClockMs,
            Cluster = cluster,
            Topics = topics,
            Partitions = partitions,
            Ranges = ranges,
            Groups = Place(coordinated, partitions, Locate, group => Follow(group, earlier, wallClockMs)),
            Directories = await DescribeDirectoriesAsync(link, seesDirectories ? responding : []).WithoutHostPool(),
            Unresponsive = [.. live.Except(responding)],
            WithoutOffsets = coordinated.Where(static groups => !groups.HasOffsets).ToArray(static groups => groups.Broker),
            HasAllGroups = coordinated.All(static groups => groups.IsComplete)
                && image?.Topic(TopicName.GroupMetadata)?.Partitions.All(each => responding.Contains(each.Leader)) != false,
        };

        GroupPosition Locate(LedPartition partition, CoordinatedGroups.Commit commit)
        {
            OffsetRange? log = ranges.GetValueOrDefault(partition.Key);
            long offset = commit.PositionIn(log);
            GroupPosition at = GroupPosition.Estimate(partition, Known(offset), log) with
            {
                MovedMs = Known(commit.Measured?.MovedMs),
                CommittedMs = commit.Measured?.CommittedMs ?? -1,
                StillSinceMs = commit.IsUnacknowledged ? 0 : null,
            };
            if (commit.Measured is { Lag: >= 0 } measured)
            {
                long certain = offset >= 0 ? measured.Lag : Math.Clamp(measured.LagSinceAssignment, 0, measured.Lag);
                long older = measured.Lag - certain;
                at = at with { Next = measured.NextOffset, Lag = certain, OlderLag = older, LagMs = Known(measured.LagMs) };
                return offset >= 0 ? at with { Aborted = Math.Max(0, measured.Aborted) } : at;
            }

            if (unread.TryGetValue(new(partition.Key, offset), out Unread left))
            {
                at = at with { Next = left.Next, Lag = left.Count, LagMs = left.AgeMs(wallClockMs), Aborted = Math.Max(0, left.Aborted) };
            }

            return commit.ShareLag <= 0 || log is null ? at
                : at with { Lag = Math.Min(commit.ShareLag, log.Count), Aborted = 0, Settled = offset - commit.Offset };
        }

        static long? Known(long? number) => number >= 0 ? number : null;
    }

    private static GroupSummary Follow(GroupSummary group, ClusterSnapshot? earlier, long wallClockMs)
    {
        if (group.Type != GroupSummary.Share) return group;
        var before = (earlier?.Groups.GetValueOrDefault(group.Name)?.Positions ?? []).ToLookup(static at => at.Partition.Key);
        return group with
        {
            Positions = group.Positions.ToArray(
                at => at.StillSinceMs is null ? at.After(before[at.Partition.Key].FirstOrDefault(), wallClockMs) : at),
        };
    }

    private static async Task<Dictionary<int, DescribeLogDirsResponse.DescribeLogDirsResult[]>> DescribeDirectoriesAsync(
        ClusterLink link, int[] brokers)
    {
        DescribeLogDirsResponse?[] responses = await Task.WhenAll(brokers.ToArray(
            id => link.TrySendAsync(PartitionRequests.DescribeLogDirs(partitions: null), id))).WithoutHostPool();
        return brokers.Zip(responses).Where(static pair => pair.Second is { ErrorCode: ErrorCode.None })
            .ToDictionary(static pair => pair.First, static pair => pair.Second!.Results);
    }

    private static Dictionary<string, GroupSummary> Place(
        CoordinatedGroups[] coordinated, List<LedPartition> partitions, Func<LedPartition, CoordinatedGroups.Commit, GroupPosition> locate,
        Func<GroupSummary, GroupSummary> follow)
    {
        var byId = partitions.ToDictionary(static partition => (partition.TopicId, partition.Index));
        var byName = partitions.ToDictionary(static partition => partition.Key);
        Dictionary<string, GroupSummary> groups = [];
        foreach (CoordinatedGroups broker in coordinated)
        {
            foreach (ListGroupsResponse.ListedGroup listed in broker.Listed)
            {
                IEnumerable<GroupPosition> positions =
                    from commit in broker.Commits[listed.GroupId]
                    let partition = byId.GetValueOrDefault((commit.TopicId, commit.Partition))
                        ?? byName.GetValueOrDefault(new(commit.Topic, commit.Partition))
                    where partition is not null
                    select locate(partition, commit);
                groups[listed.GroupId] =
                    follow(new(listed.GroupId, listed.GroupType.ToLowerInvariant(), listed.GroupState, broker.Broker, [.. positions]));
            }
        }

        return groups;
    }
}
