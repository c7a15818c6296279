using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>Reads the topics, the offsets of groups and the ends of the logs of a source, in the order that a point needs.</summary>
/// <param name="source">The cluster.</param>
/// <param name="report">Gets the warnings.</param>
/// <param name="filter">Chooses topics and groups.</param>
/// <param name="pattern">Narrows the topics further, if not null.</param>
public sealed class PointReader(ICluster source, CopyReport report, CopyFilter filter, ITopicSelection? pattern)
{
    private const int PauseMs = 100;
    private const int MinuteMs = 60_000;

    private readonly Dictionary<(string Name, Uuid Id), DescribedProperties> _described = [];
    private int _offlineCoordinators;

    /// <summary>How long a partition may be without a leader before the point goes on without it.</summary>
    public int PatienceMs { get; init; } = source.TimeoutMs;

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
        ListedTopic[] all = source.Topics.List();
        if (rereadsProperties)
        {
            foreach (string mistake in filter.FindMistakes(all.Select(static topic => topic.Name).ToHashSet())) report.Warn(mistake);
        }

        // No broker lists the groups of a partition without a leader. A user without DESCRIBE on that topic cannot find this out.
        _offlineCoordinators = all.Where(static topic => topic.Name == TopicName.GroupMetadata)
            .Sum(static topic => topic.OfflinePartitions);
        ListedTopic[] listed =
        [
            .. all.Where(topic => topic.Name is { } name && filter.HasTopic(name) && pattern?.Matches(name) != false)
                .DistinctBy(static topic => topic.Name).OrderBy(static topic => topic.Name, StringComparer.Ordinal),
        ];
        if (Array.Find(listed, static topic => !TopicName.IsValid(topic.Name)) is { } illegal)
        {
            throw new CommandFailure(
                $"The source has a topic with the illegal name {Uri.EscapeDataString(illegal.Name)}. Leave it out with topics.exclude.");
        }

        Dictionary<string, DescribedProperties> fresh = source.Settings.Describe(
            ConfigResourceType.Topic,
            listed.Where(topic => _described.GetValueOrDefault((topic.Name, topic.Id)) is not { Problem: null })
                .Select(static topic => topic.Name),
            TopicProperties.IsNeededAsDefault);
        return listed.ToArray(topic =>
        {
            string name = topic.Name;
            Uuid id = topic.Id;
            DescribedProperties described = _described[(name, id)] = fresh.GetValueOrDefault(name) ?? _described[(name, id)];
            string?[] problems = [topic.Problem, described.Problem];
            PointPartition partition =
                new(0, 0) { Problem = string.Join(' ', problems.OfType<string>()) is { Length: > 0 } all ? all : null };

            // A topic that is being created may be listed without partitions.
            return new PointTopic(name, id, [.. Enumerable.Repeat(partition, Math.Max(1, topic.Partitions))])
            {
                Properties = described.Properties,
                ReplicationFactor = topic.ReplicationFactor,
            };
        });
    }

    /// <summary>Reads the offsets of groups and then the ends, so that every offset has its records and their markers.</summary>
    /// <param name="topics">Topics of <see cref="ReadTopics"/>.</param>
    /// <param name="awaitsTransactions">Whether to wait until the transactions that are open now have ended.</param>
    public Point Read(IReadOnlyList<PointTopic> topics, bool awaitsTransactions = true)
    {
        List<CopyProblem> problems = [];
        if (_offlineCoordinators > 0)
        {
            problems.Add(CopyProblem.OfOffsets("some groups cannot be read: "
                + $"{CopyReport.Count(_offlineCoordinators, "partition")} of {TopicName.GroupMetadata} without a leader."));
        }

        // The starts come before the groups, so that what a group purges meanwhile is noticed.
        LogOffsets logs = new(source, report, PatienceMs);
        TopicPartition[] all = [.. topics.Where(static topic => topic.IsComplete()).SelectMany(static topic => topic.Keys())];
        Dictionary<TopicPartition, long> starts = logs.List(all, OffsetKind.LogStart);
        Dictionary<string, int> counts = topics.ToDictionary(static topic => topic.Name, static topic => topic.Partitions.Count);
        PointGroup[] groups =
        [
            .. from each in ReadGroups(problems)
               let offsets = each.Offsets.Where(offset => (uint)offset.Partition < counts.GetValueOrDefault(offset.Topic)).ToArray()
               where offsets.Length > 0
               select each with { Offsets = offsets },
        ];
        Dictionary<TopicPartition, long> ends = logs.List(starts.Keys, OffsetKind.HighWatermark);
        if (awaitsTransactions && AwaitTransactions(ends)) ends = logs.List(ends.Keys, OffsetKind.HighWatermark);

        // Last, so that the schema of every record is included.
        TopicPartition[] schemas = [.. ends.Keys.Where(static partition => partition.Topic == PointTopic.Schemas)];
        foreach ((TopicPartition partition, long end) in logs.List(schemas, OffsetKind.HighWatermark)) ends[partition] = end;
        PointTopic[] read = topics.ToArray(topic => !topic.IsComplete() ? topic : topic with
        {
            Partitions = topic.Keys().ToArray(partition => logs.Unreadable.TryGetValue(partition, out string? problem)
                ? new PointPartition(0, 0) { Problem = problem } : new(Math.Min(starts[partition], ends[partition]), ends[partition])),
        });
        return new(source.Id, report.NowMs, read) { Groups = groups, Problems = problems };
    }

    /// <summary>The partitions that have an open transaction below their ends, each with its first offset.</summary>
    public Dictionary<TopicPartition, long> FindOpenTransactions(Dictionary<TopicPartition, long> ends) =>
        new LogOffsets(source, report, PatienceMs).FindUnstable(ends);

    // No broker lists a group while its coordinator moves. The second listing is made when the groups of the first have been read.
    private IEnumerable<PointGroup> ReadGroups(List<CopyProblem> problems)
    {
        Dictionary<string, PointGroup> groups = [];
        Fetch(source.Groups.List());
        Fetch(source.Groups.List());
        Fetch(KnownGroups.Select(static group => new ListedGroup(group.Id, group.IsShareGroup)));
        return groups.Values.OrderBy(static group => group.Id, StringComparer.Ordinal);

        void Fetch(IEnumerable<ListedGroup> listed)
        {
            ListedGroup[] wanted = [.. listed.Where(group => filter.HasGroup(group.Id) && !groups.ContainsKey(group.Id))];
            Dictionary<string, FetchedGroup> fetched = source.Groups.Fetch(wanted);
            foreach (ListedGroup group in wanted)
            {
                groups[group.Id] = new(group.Id, group.IsShareGroup, fetched[group.Id].Offsets);
                if (fetched[group.Id].Failure is not { } refusal) continue;
                if (refusal.IsDenied && group.Coordinator is null)
                {
                    report.Warn($"The group {group.Id} is not in this point: it was deleted, or the user lacks DESCRIBE on it.");
                    continue;
                }

                problems.Add(
                    CopyProblem.OfOffsets($"the group {group.Id} cannot be read; groups.exclude leaves it out. {refusal.Message}"));
            }
        }
    }

    /// <summary>Returns false if no transaction was open.</summary>
    private bool AwaitTransactions(Dictionary<TopicPartition, long> ends)
    {
        long deadlineMs = report.NowMs + TransactionWaitMs;
        Dictionary<TopicPartition, long> open = FindOpenTransactions(ends);
        bool wasAnyOpen = open.Count > 0;
        while (open.Count > 0 && report.NowMs < deadlineMs)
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
}
