using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>One backup. It continues the newest point and writes its own last, so a run that dies leaves only unnamed objects.</summary>
public sealed class BackupRun(ICluster cluster, IBackupStore store, CopyReport report, CopyFilter filter)
{
    // A backup gives up after this many passes, but not within this time after the first: short passes cost little.
    private const int Passes = 5;
    private const int PassesMs = 60_000;

    // The topics of earlier points that the last pass could not see, and that may still exist.
    private string[] _hidden = [];

    // Whether the cluster may have schemas that the last pass could not add to the topics of --topics.
    private bool _lacksSchemas;

    /// <summary>Letters and digits that no other run has.</summary>
    public required string Name { get; init; }

    /// <summary>Starts a copier from the cluster to the store.</summary>
    public required Func<BackupLogs, ICopier> StartCopier { get; init; }

    /// <summary>Whether a point is added although the cluster has none of the topics of the previous one.</summary>
    public bool IsForced { get; init; }

    /// <summary>Returns the new point, and the one that it continues.</summary>
    public (Point Point, Point? Previous) Run(ITopicSelection? pattern)
    {
        PointKey[] keys = store.ListPoints();
        Point? previous = ReadPrevious(keys, pattern?.ToString());
        long afterMs = keys.LastOrDefault()?.TimeMs ?? 0;
        PointReader reader = new(cluster, report, filter, pattern)
        {
            KnownGroups = previous?.Groups ?? [],
            PausesCommits = !report.IsDryRun,
            AddsSchemas = pattern?.Matches(cluster.RegistryTopic) == false && filter.HasTopic(cluster.RegistryTopic)
                && cluster.Registry is null,
        };
        Point point = ReadPoint(reader, pattern, afterMs, previous);
        if (previous is not null) RequireSameCluster(previous, point);
        BackupPass pass = new(cluster, store, report, StartCopier, Name);

        // The copy may take hours, so what cannot be read is named first. A later pass may still read it.
        foreach (CopyProblem problem in report.IsDryRun ? [] : point.AllProblems()) report.Warn($"So far: {problem.Text}");
        Point read = point;
        point = pass.Run(read, previous);
        if (report.IsDryRun)
        {
            report.Problems(point.AllProblems());
            return (point, previous);
        }

        // Compaction may have removed a value in favour of one that lies beyond the end of the point, which then has neither. Likewise
        // for purged records and their results. All topics are continued, so that the point remains one state of the cluster.
        long deadlineMs = report.NowMs + PassesMs;
        for (int passes = 1; ; passes++)
        {
            bool isLast = passes >= Passes && report.NowMs >= deadlineMs;

            // A comparison takes as long as the first pass, so one after each pass would let the source run ahead again.
            if (!pass.NeedsAnotherPass || isLast) point = pass.CompareKeys(point);

            // An erased key that the comparison has found needs another pass.
            if (isLast || !(pass.NeedsAnotherPass || reader.IsAnyGone([.. point.Topics.Where(static each => !each.IsComplete())]))) break;
            read = ReadPoint(reader, pattern, afterMs, previous);
            point = pass.Run(read, point);
        }

        PointGroup[] later = pass.HasMetDeletions ? new GroupReader(cluster, report, filter).Read([], static _ => true).Groups : [];
        point = pass.Conclude(point, PurgedWork.Find(read, point, later));
        point = point with { FormerTopics = PointSuccession.FormerTopics(previous, point, keys, IsLeftOut) };
        report.Problems(point.AllProblems());
        store.Write(point, Name);
        if (reader.PauseFailure is { } cause) report.Warn($"This restore point may have only a part of a transaction. {cause}");
        if (pass.Passed.Count > 0) report.Say($"Records were deleted before any backup had them in: {CopyReport.Some(pass.Passed)}");
        report.Say(
            $"{(point.IsComplete() ? "Restore point" : "INCOMPLETE restore point")} {CopyReport.Time(point.TimeMs)}: {point.Summary()}, "
            + $"{CopyReport.Size(pass.Bytes)} of it new.");
        return (point, previous);
    }

    private bool IsLeftOut(string topic) =>
        !filter.HasTopic(topic) || _hidden.Contains(topic) || (_lacksSchemas && topic == cluster.RegistryTopic);

    private void RequireSameCluster(Point previous, Point point)
    {
        if (previous.Selection != point.Selection) return;
        PointTopic[] gone = previous.TopicsLackingIn(point);
        if (PointSuccession.HasLostAllTopics(previous, point) && !IsForced)
        {
            throw new CommandFailure(
                $"The cluster has none of the topics of the restore point {CopyReport.Time(previous.TimeMs)}: it is new or restored, or "
                + "the user lacks DESCRIBE on them. Nothing was written or deleted. Use another place, or add --force if they were "
                + "deleted.");
        }

        foreach (string name in gone.Select(static topic => topic.Name).Except(point.Topics.Select(static topic => topic.Name)))
        {
            report.Warn($"{name} is not in this restore point: it was deleted, is left out, or the user lacks DESCRIBE on it.");
        }
    }

    /// <summary>The newest point of the same --topics, or else the newest of all.</summary>
    private Point? ReadPrevious(PointKey[] keys, string? selection)
    {
        Point? newest = null;
        foreach (PointKey key in keys.AsEnumerable().Reverse())
        {
            try
            {
                Point point = store.Read(key);
                if (point.ClusterId != cluster.Id)
                {
                    throw new CommandFailure(
                        $"{store.Location} has the backups of the cluster {point.ClusterId}, and this is {cluster.Id}. Use another place.");
                }

                if (point.Selection == selection) return point;
                newest ??= point;
            }
            catch (LostObjectException lost)
            {
                report.Warn($"{lost.Message} This backup continues an earlier restore point.");
            }
        }

        return newest;
    }

    private Point ReadPoint(PointReader reader, ITopicSelection? pattern, long afterMs, Point? previous)
    {
        PointTopic[] topics = Array.FindAll(reader.ReadTopics(), topic => pattern?.Matches(topic.Name) != false);
        if (pattern is not null && topics.Length == 0)
        {
            throw new CommandFailure("No topic matches --topics, or the user lacks DESCRIBE on it.");
        }

        List<CopyProblem> problems =
        [
            .. from name in pattern?.Unmatched(topics.ToArray(static topic => topic.Name)) ?? []
               select new CopyProblem(
                   ProblemKind.Records, $"The topic {name} of --topics does not exist, is left out, or the user lacks DESCRIBE on it."),
        ];
        ClusterSettings settings = pattern is null ? ReadSettings(problems) : new();
        Point point = reader.Read();
        _hidden = previous is not null && previous.Selection == pattern?.ToString() ? FindHidden(previous, point, pattern) : [];
        _lacksSchemas = reader.AddsSchemas && !point.Topics.Any(point.HasSchemas)
            && cluster.Topics.FindUndeleted([cluster.RegistryTopic]) is [_];
        if (_lacksSchemas)
        {
            report.Warn("This backup has no schemas, because the user lacks READ or DESCRIBE_CONFIGS on the topic "
                + $"{cluster.RegistryTopic}. If the records need none, topics.exclude={cluster.RegistryTopic} ends this warning.");
        }

        problems.AddRange(_hidden.Select(CopyProblem.OfUnlisted));
        Subject[] subjects = cluster.Registry is not { } registry ? [] : Read("schemas", registry.ReadAll, problems);
        problems.AddRange(point.Problems);
        return point with
        {
            TimeMs = Math.Max(point.TimeMs, afterMs + 1),
            Topics = RetentionPauses.Read(cluster, point.Topics),
            Selection = pattern?.ToString(),
            Settings = settings,
            Subjects = subjects,
            Problems = problems,
        };
    }

    /// <summary>A topic that is not listed counts as deleted only if the cluster says so.</summary>
    private string[] FindHidden(Point previous, Point point, ITopicSelection? pattern)
    {
        IEnumerable<string> known = previous.Topics.Select(static topic => topic.Name)
            .Concat(from former in previous.FormerTopics ?? [] where former.IsLeftOut select former.Name)
            .Where(name => pattern?.Matches(name) != false);
        return cluster.Topics.FindUndeleted([.. known.Except(point.Topics.Select(static topic => topic.Name)).Where(filter.HasTopic)]);
    }

    private ClusterSettings ReadSettings(List<CopyProblem> problems)
    {
        ISettingCalls calls = cluster.Settings;
        return new()
        {
            Acls = AclChanges.Chosen(Read("ACLs", () => calls.ReadAcls() ?? [], problems), filter),
            Quotas = Read("quotas", calls.ReadQuotas, problems),
            GroupProperties = Read("properties of groups", () => calls.ReadGroupProperties(filter), problems),
            BrokerProperties = Read("properties of brokers", calls.ReadBrokerProperties, problems),
            FileProperties = Read<FileProperties?>("files of brokers", () => [calls.ReadFileProperties()], problems).FirstOrDefault(),
            ScramUsers = Read("names of users", calls.ReadScramUsers, problems),
        };
    }

    private T[] Read<T>(string what, Func<T[]> read, List<CopyProblem> problems)
    {
        T[] found = [];
        if (report.Attempt(() => found = read()) is not { } cause) return found;
        problems.Add(new(ProblemKind.Settings, $"The {what} were not read. {cause}"));
        return [];
    }
}
