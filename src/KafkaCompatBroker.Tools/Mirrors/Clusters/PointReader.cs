using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Mirrors.Clusters;

/// <summary>Reads the topics, the offsets of groups and the ends of the logs of a source, in the order that a point needs.</summary>
/// <param name="context">The run.</param>
/// <param name="source">The cluster.</param>
/// <param name="report">Gets the warnings.</param>
/// <param name="filter">Chooses topics and groups.</param>
/// <param name="pattern">Narrows the topics further, if not null.</param>
internal sealed class PointReader(ToolContext context, ClusterAccess source, CopyReport report, CopyFilter filter, TopicPattern? pattern)
{
    private const int PauseMs = 100;
    private const int MinuteMs = 60_000;

    private readonly Dictionary<(string Name, Uuid Id), DescribedProperties> _described = [];
    private int _offlineCoordinators;

    /// <summary>How long a partition may be without a leader before the point goes on without it.</summary>
    public int PatienceMs { get; init; } = source.Admin.Settings.ApiTimeoutMs;

    /// <summary>How long the point waits for the transactions that are open when it begins.</summary>
    public int TransactionWaitMs { get; init; } = MinuteMs;

    /// <summary>The groups of an earlier point. Their coordinators are asked for them even if no broker lists them.</summary>
    public IReadOnlyList<PointGroup> KnownGroups { get; init; } = [];

    /// <summary>
    /// The topics without their offsets. All partitions of one on which the user lacks a right have that as their problem.
    /// </summary>
    /// <param name="rereadsProperties">If false, only the properties of new topics are read.</param>
    public PointTopic[] ReadTopics(bool rereadsProperties = true)
    {
        if (rereadsProperties) _described.Clear();
        MetadataResponse.MetadataResponseTopic[] all = source.ListTopics();
        if (rereadsProperties)
        {
            foreach (string mistake in filter.FindMistakes(all.Select(static topic => topic.Name ?? "").ToHashSet())) report.Warn(mistake);
        }

        // No broker lists the groups of a partition without a leader. A user without DESCRIBE on that topic cannot find this out.
        _offlineCoordinators = all.Where(static topic => topic.Name == TopicName.GroupMetadata)
            .Sum(static topic => topic.Partitions.Count(static partition => partition.LeaderId < 0));
        MetadataResponse.MetadataResponseTopic[] listed =
        [
            .. all.Where(topic => topic.Name is { } name && filter.HasTopic(name) && pattern?.Matches(name) != false)
                .DistinctBy(static topic => topic.Name).OrderBy(static topic => topic.Name, StringComparer.Ordinal),
        ];
        if (Array.Find(listed, static topic => !TopicName.IsValid(topic.Name!)) is { } illegal)
        {
            throw new ToolFailure(
                $"The source has a topic with the illegal name {Json.Quote(illegal.Name)}. Leave it out with topics.exclude.");
        }

        Dictionary<string, DescribedProperties> fresh = ConfigCalls.Describe(
            source, ConfigResourceType.Topic,
            listed.Where(topic => _described.GetValueOrDefault((topic.Name!, topic.TopicId)) is not { Problem: null })
                .Select(static topic => topic.Name!),
            TopicProperties.IsNeededAsDefault);
        return listed.ToArray(topic =>
        {
            string name = topic.Name!;
            Uuid id = topic.TopicId;
            DescribedProperties described = _described[(name, id)] = fresh.GetValueOrDefault(name) ?? _described[(name, id)];
            string?[] problems = [FindProblem(topic), described.Problem];
            PointPartition partition =
                new(0, 0) { Problem = string.Join(' ', problems.OfType<string>()) is { Length: > 0 } all ? all : null };

            // A topic that is being created may be listed without partitions.
            return new PointTopic(name, id, [.. Enumerable.Repeat(partition, Math.Max(1, topic.Partitions.Length))])
            {
                Properties = described.Properties,
                // A partition has more replicas while it is being moved.
                ReplicationFactor = topic.Partitions.Select(static each => each.ReplicaNodes.Length).DefaultIfEmpty().Min(),
            };
        });
    }

    /// <summary>Reads the offsets of groups and then the ends, so that every offset has its records and their markers.</summary>
    /// <param name="topics">Topics of <see cref="ReadTopics"/>.</param>
    /// <param name="awaitsTransactions">Whether to wait until the transactions that are open now have ended.</param>
    public Point Read(IReadOnlyList<PointTopic> topics, bool awaitsTransactions = true)
    {
        List<string> problems = [];
        if (_offlineCoordinators > 0)
        {
            problems.Add($"{GroupCalls.OffsetsProblem} some groups cannot be read: "
                + $"{CopyReport.Count(_offlineCoordinators, "partition")} of {TopicName.GroupMetadata} without a leader.");
        }

        // The starts come before the groups, so that what a group purges meanwhile is noticed.
        Dictionary<TopicPartition, string> unreadable = [];
        TopicPartition[] all = [.. topics.Where(static topic => topic.IsComplete()).SelectMany(PartitionsOf)];
        Dictionary<TopicPartition, long> starts = List(all, OffsetListing.Earliest, unreadable);
        Dictionary<string, int> counts = topics.ToDictionary(static topic => topic.Name, static topic => topic.Partitions.Count);
        PointGroup[] groups =
        [
            .. from each in GroupCalls.ReadAll(source, filter, KnownGroups, problems, report.Warn)
               let offsets = each.Offsets.Where(offset => (uint)offset.Partition < counts.GetValueOrDefault(offset.Topic)).ToArray()
               where offsets.Length > 0
               select each with { Offsets = offsets },
        ];
        Dictionary<TopicPartition, long> ends = List(starts.Keys, OffsetListing.Latest, unreadable);
        if (awaitsTransactions && AwaitTransactions(ends)) ends = List(ends.Keys, OffsetListing.Latest, unreadable);

        // Last, so that the schema of every record is included.
        TopicPartition[] schemas = [.. ends.Keys.Where(static partition => partition.Topic == PointTopic.Schemas)];
        foreach ((TopicPartition partition, long end) in List(schemas, OffsetListing.Latest, unreadable)) ends[partition] = end;
        PointTopic[] read = topics.ToArray(topic => !topic.IsComplete() ? topic : topic with
        {
            Partitions = PartitionsOf(topic).ToArray(partition => unreadable.TryGetValue(partition, out string? problem)
                ? new PointPartition(0, 0) { Problem = problem } : new(Math.Min(starts[partition], ends[partition]), ends[partition])),
        });
        return new(source.Id, context.NowMs, read) { Groups = groups, Problems = problems };
    }

    /// <summary>The partitions that have an open transaction below their ends, each with its first offset.</summary>
    public Dictionary<TopicPartition, long> FindOpenTransactions(Dictionary<TopicPartition, long> ends) =>
        List(ends.Keys, OffsetListing.Latest, [], isCommitted: true).Where(stable => stable.Value < ends[stable.Key]).ToDictionary();

    private static IEnumerable<TopicPartition> PartitionsOf(PointTopic topic) =>
        PartitionLists.Of(topic.Name, Enumerable.Range(0, topic.Partitions.Count));

    private string? FindProblem(MetadataResponse.MetadataResponseTopic topic)
    {
        bool lacksRead = topic.TopicAuthorizedOperations >= 0 && (topic.TopicAuthorizedOperations & (1 << (int)AclOperation.Read)) == 0;
        ErrorCode error = topic.ErrorCode == ErrorCode.None && lacksRead ? ErrorCode.TopicAuthorizationFailed : topic.ErrorCode;
        return error == ErrorCode.None ? null : source.Explain(error, null, $"READ on the topic {topic.Name}");
    }

    /// <summary>Returns false if no transaction was open.</summary>
    private bool AwaitTransactions(Dictionary<TopicPartition, long> ends)
    {
        long deadlineMs = context.NowMs + TransactionWaitMs;
        Dictionary<TopicPartition, long> open = FindOpenTransactions(ends);
        bool wasAnyOpen = open.Count > 0;
        while (open.Count > 0 && context.NowMs < deadlineMs)
        {
            report.Pause(PauseMs);
            open = FindOpenTransactions(open.Keys.ToDictionary(static partition => partition, partition => ends[partition]));
        }

        foreach ((TopicPartition partition, long first) in TransactionWaitMs < MinuteMs ? [] : open)
        {
            report.Warn($"{partition}: the transaction at offset {first} has been open for a minute. The copy goes on without its end.");
        }

        return wasAnyOpen;
    }

    private Dictionary<TopicPartition, long> List(
        IEnumerable<TopicPartition> partitions, long time, Dictionary<TopicPartition, string> problems, bool isCommitted = false)
    {
        Dictionary<TopicPartition, long> found = [];
        List<TopicPartition> missing = [.. partitions];
        for (long deadlineMs = context.NowMs + PatienceMs; missing.Count > 0;)
        {
            Dictionary<TopicPartition, LedPartition> leaders =
                source.Admin.Retry("metadata", () => source.FindLeaders(missing.Select(static partition => partition.Topic)));
            Dictionary<TopicPartition, ListedOffset> listed =
                source.ListOffsets(missing.Where(leaders.ContainsKey).Select(partition => leaders[partition]), time, isCommitted);
            foreach (TopicPartition partition in missing)
            {
                ListedOffset result = listed.GetValueOrDefault(partition) ?? new(partition, ErrorCode.LeaderNotAvailable, -1);
                if (result is { Error: ErrorCode.None, Offset: >= 0 }) found[partition] = result.Offset;
                else if (!result.Error.IsRetriable() || context.NowMs >= deadlineMs) problems[partition] = Explain(result);
            }

            missing.RemoveAll(partition => found.ContainsKey(partition) || problems.ContainsKey(partition));
            if (missing.Count > 0) report.Pause(PauseMs);
        }

        return found;

        string Explain(ListedOffset result) => source.Explain(result.Error, null, $"DESCRIBE on the topic {result.Partition.Topic}");
    }
}
