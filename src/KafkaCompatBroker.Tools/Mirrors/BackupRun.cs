using System.Security.Cryptography;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.Mirrors.Clusters;
using KafkaCompatBroker.Tools.Mirrors.Copying;
using KafkaCompatBroker.Tools.Mirrors.Stores;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>One backup. It continues the newest point and writes its own last, so a run that dies leaves only unnamed objects.</summary>
internal sealed class BackupRun(ToolContext context, ClusterAccess cluster, BackupStore store, CopyReport report, CopyPace pace)
{
    private const int PassesMax = 5;

    private readonly string _run = RandomNumberGenerator.GetHexString(12, lowercase: true);
    private readonly CopyFilter _filter = new(cluster.Properties);

    /// <summary>Whether a point is added although the cluster has none of the topics of the previous one.</summary>
    public bool IsForced { get; init; }

    /// <summary>Returns the new point, and the one that it continues.</summary>
    public (Point Point, Point? Previous) Run(TopicPattern? pattern)
    {
        PointKey[] keys = store.ListPoints();
        Point? previous = ReadPrevious(keys, pattern?.ToString());
        long afterMs = keys.LastOrDefault()?.TimeMs ?? 0;
        Point point = ReadPoint(pattern, afterMs, previous);
        if (previous is not null) RequireSameCluster(previous, point);
        BackupPass pass = new(context, cluster, store, report, pace, _run);
        point = pass.Run(point, previous);
        if (report.IsDryRun) return (point, previous);

        // Compaction may have removed a value in favour of one that lies beyond the end of the point, which then has neither. Likewise
        // for purged records and their results. All topics are continued, so that the point remains one state of the cluster.
        for (int passes = 1; (pass.Compacted.Count > 0 || pass.HasMetDeletions) && passes < PassesMax; passes++)
        {
            report.HasProblems = false;
            point = pass.Run(ReadPoint(pattern, afterMs, point), point);
        }

        point = pass.Conclude(point) with { FormerTopics = PointSuccession.FormerTopics(previous, point, keys, _filter) };
        store.Write(point, _run);
        report.Say(
            $"{(point.IsComplete() ? "Point" : "INCOMPLETE point")} {CopyReport.Time(point.TimeMs)}: {BackupInspection.Summary(point)}, "
            + $"{BalanceClient.Size(pace.Bytes)} of it new.");
        return (point, previous);
    }

    private void RequireSameCluster(Point previous, Point point)
    {
        if (previous.Selection != point.Selection) return;
        PointTopic[] gone = previous.TopicsLackingIn(point);
        if (PointSuccession.HasLostAllTopics(previous, point) && !IsForced)
        {
            throw new ToolFailure(
                $"The cluster has none of the topics of the point {CopyReport.Time(previous.TimeMs)}: it is new or restored, or the user "
                + "lacks DESCRIBE on them. Nothing was written or deleted. Use another place, or add --force if they were deleted.");
        }

        foreach (string name in gone.Select(static topic => topic.Name).Except(point.Topics.Select(static topic => topic.Name)))
        {
            report.Warn($"{name} is not in this point: it was deleted, is left out, or the user lacks DESCRIBE on it.");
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
                    throw new ToolFailure(
                        $"{store.Location} has the backups of the cluster {point.ClusterId}, and this is {cluster.Id}. Use another place.");
                }

                if (point.Selection == selection) return point;
                newest ??= point;
            }
            catch (ObjectStoreException lost) when (lost.Error is ObjectStoreError.Corrupt or ObjectStoreError.NotFound)
            {
                report.Warn($"{lost.Message} This backup continues an earlier point.");
            }
        }

        return newest;
    }

    /// <summary>All that the user may not read is named before any record is copied.</summary>
    private Point ReadPoint(TopicPattern? pattern, long afterMs, Point? earlier)
    {
        PointReader reader = new(context, cluster, report, _filter, pattern) { KnownGroups = earlier?.Groups ?? [] };
        PointTopic[] topics = reader.ReadTopics();
        if (pattern is not null && topics.Length == 0)
        {
            throw new ToolFailure("No topic matches --topics, or the user lacks DESCRIBE on it.");
        }

        List<string> problems =
        [
            .. from name in pattern?.Unmatched(topics.ToArray(static topic => topic.Name)) ?? []
               select $"The topic {name} of --topics does not exist, is left out, or the user lacks DESCRIBE on it.",
        ];
        ClusterSettings settings = pattern is null ? ReadSettings(problems) : new();
        Point point = reader.Read(topics);
        using RegistryCopy? registry = RegistryCopy.Of(context, cluster);
        Subject[] subjects = registry is null ? [] : Read("schemas", registry.ReadAll, problems);
        problems.AddRange(point.Problems);
        problems.ForEach(report.Problem);
        foreach (PointTopic topic in point.Topics) report.Problems(topic.Name, topic.Partitions.Select(static each => each.Problem));
        return point with
        {
            TimeMs = Math.Max(point.TimeMs, afterMs + 1),
            Selection = pattern?.ToString(),
            Settings = settings,
            Subjects = subjects,
            Problems = problems,
        };
    }

    private ClusterSettings ReadSettings(List<string> problems)
    {
        SettingCalls calls = new(cluster);
        return new()
        {
            Acls = AclChanges.Chosen(Read("ACLs", () => calls.ReadAcls() ?? [], problems), _filter),
            Quotas = Read("quotas", calls.ReadQuotas, problems),
            GroupProperties = Read("properties of groups", () => calls.ReadGroupProperties(_filter), problems),
            BrokerProperties = Read("properties of brokers", calls.ReadBrokerProperties, problems),
            ScramUsers = Read("names of users", calls.ReadScramUsers, problems),
        };
    }

    private static T[] Read<T>(string what, Func<T[]> read, List<string> problems)
    {
        try
        {
            return read();
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            problems.Add($"The {what} were not read. {cause.Message}");
            return [];
        }
    }
}
