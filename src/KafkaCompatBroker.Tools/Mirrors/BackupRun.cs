using System.Security.Cryptography;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.Mirrors.Clusters;
using KafkaCompatBroker.Tools.Mirrors.Copying;
using KafkaCompatBroker.Tools.Mirrors.Stores;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>One backup. It continues the newest point and writes its own last, so a run that dies leaves only unnamed objects.</summary>
internal sealed class BackupRun(ToolContext context, ClusterAccess cluster, BackupStore store, CopyReport report, CopyPace pace)
{
    private readonly string _run = RandomNumberGenerator.GetHexString(12, lowercase: true);
    private readonly CopyFilter _filter = new(cluster.Properties);
    private readonly Dictionary<TopicPartition, BackupLog> _logs = [];
    private readonly Dictionary<TopicPartition, PartitionCopy> _copies = [];

    /// <summary>Returns the new point, and the one that it continues.</summary>
    public (Point Point, Point? Previous) Run(TopicPattern? pattern)
    {
        Point? previous = ReadPrevious();
        Point point = ReadPoint(pattern);
        point = point with { TimeMs = Math.Max(point.TimeMs, (previous?.TimeMs ?? 0) + 1) };
        Dictionary<string, PointTopic> earlier = previous?.Topics.ToDictionary(static topic => topic.Name) ?? [];
        foreach (string gone in earlier.Keys.Except(point.Topics.Select(static topic => topic.Name)))
        {
            report.Warn($"{gone} is not in this point: it was deleted, is left out, or the user lacks DESCRIBE on it.");
        }

        point = point with { Topics = point.Topics.ToArray(topic => Prepare(topic, earlier.GetValueOrDefault(topic.Name), point.TimeMs)) };
        RestartLogs(point);
        if (report.IsDryRun)
        {
            long offsets =
                _copies.Values.Sum(copy => Math.Max(0, copy.Rules.Limit - Math.Max(_logs[copy.Key].Copied.Range.End, StartOf(copy))));
            report.Say($"Would copy {CopyReport.Count(offsets, "offset")} of {CopyReport.Count(point.Topics.Count, "topic")}.");
            return (point, previous);
        }

        Copy();
        point = Finish(point);
        store.Write(point, _run);
        report.Say(
            $"{(point.IsComplete() ? "Point" : "INCOMPLETE point")} {CopyReport.Time(point.TimeMs)}: {BackupInspection.Summary(point)}, "
            + $"{BalanceClient.Size(pace.Bytes)} of it new.");
        return (point, previous);
    }

    private static long StartOf(PartitionCopy copy) => copy.Topic.Partitions[copy.Index].Start;

    private Point? ReadPrevious()
    {
        foreach (PointKey key in store.ListPoints().AsEnumerable().Reverse())
        {
            try
            {
                Point point = store.Read(key);
                return point.ClusterId == cluster.Id ? point : throw new ToolFailure(
                    $"{store.Location} has the backups of the cluster {point.ClusterId}, and this is {cluster.Id}. Use another place.");
            }
            catch (ObjectStoreException lost) when (lost.Error is ObjectStoreError.Corrupt or ObjectStoreError.NotFound)
            {
                report.Warn($"{lost.Message} This backup continues an earlier point.");
            }
        }

        return null;
    }

    /// <summary>All that the user may not read is named before any record is copied.</summary>
    private Point ReadPoint(TopicPattern? pattern)
    {
        PointReader reader = new(context, cluster, report, _filter, pattern);
        PointTopic[] topics = reader.ReadTopics();
        if (pattern is not null && topics.Length == 0)
        {
            throw new ToolFailure("No topic matches --topics, or the user lacks DESCRIBE on it.");
        }

        List<string> problems = [];
        ClusterSettings settings = pattern is null ? ReadSettings(problems) : new();
        Point point = reader.Read(topics);
        using RegistryCopy? registry = RegistryCopy.Of(context, cluster);
        Subject[] subjects = registry is null ? [] : Read("schemas", registry.ReadAll, problems);
        problems.AddRange(point.Problems);
        problems.ForEach(report.Problem);
        foreach (PointTopic topic in point.Topics) report.Problems(topic.Name, topic.Partitions.Select(static each => each.Problem));
        return point with { Settings = settings, Subjects = subjects, Problems = problems };
    }

    private ClusterSettings ReadSettings(List<string> problems)
    {
        SettingCalls calls = new(cluster);
        return new()
        {
            Acls = [.. Read("ACLs", () => calls.ReadAcls() ?? [], problems)
                .Where(acl => !_filter.HasPrincipals || _filter.HasPrincipal(acl.Principal))],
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

    /// <summary>Makes the logs and the copies of a topic. One that cannot be read keeps its earlier properties.</summary>
    private PointTopic Prepare(PointTopic topic, PointTopic? earlier, long timeMs)
    {
        if (earlier is not null && !topic.Continues(earlier.Name, earlier.Id))
        {
            report.Warn($"{topic.Name} was deleted and created again. Earlier points keep the earlier topic.");
            earlier = null;
        }

        foreach ((int index, PointPartition partition) in topic.Partitions.Index())
        {
            PointPartition? stored = earlier?.Partitions.ElementAtOrDefault(index);
            _logs[new(topic.Name, index)] = new(stored);
            if (partition.Problem is not null) continue;
            _copies[new(topic.Name, index)] =
                new(topic, index, new() { Limit = partition.End }) { CompleteAtMs = stored?.CompleteAtMs ?? timeMs };
        }

        return topic.Properties.Count == 0 && earlier is not null ? topic with { Properties = earlier.Properties } : topic;
    }

    /// <summary>Begins new copies where the store has lost an object, and of compacted logs that have become much smaller.</summary>
    private void RestartLogs(Point point)
    {
        Func<IEnumerable<LogObject>, LogObject?> findMissing = ListObjects();
        Dictionary<TopicPartition, long> sizes = ReadSizes(
            _copies.Values.Where(copy => _logs[copy.Key].Objects.Count > 1 && TopicProperties.IsCompacted(copy.Topic.Properties)));
        foreach (PartitionCopy copy in _copies.Values)
        {
            BackupLog log = _logs[copy.Key];
            LogObject? missing = findMissing(log.Objects);
            if (missing is not null)
            {
                report.Warn($"{copy.Key} is copied anew, because the object {missing.Key} is missing or has another size.");
            }

            if (missing is null && !(sizes.TryGetValue(copy.Key, out long bytes) && log.IsWorthRestarting(bytes))) continue;
            log.TryRestart(isReplaced: false);
            copy.CompleteAtMs = point.TimeMs;
        }
    }

    /// <summary>Lists the store, and returns a search for the first object that it lacks.</summary>
    private Func<IEnumerable<LogObject>, LogObject?> ListObjects()
    {
        Dictionary<string, long> sizes = store.List(BackupKeys.Logs).ToDictionary(static each => each.Key, static each => each.SizeBytes);
        return objects => objects.FirstOrDefault(stored => sizes.GetValueOrDefault(stored.Key) != stored.Bytes);
    }

    /// <summary>It only saves room, so a user without DESCRIBE on the cluster gets no sizes and no error.</summary>
    private Dictionary<TopicPartition, long> ReadSizes(IEnumerable<PartitionCopy> copies)
    {
        DescribeLogDirsRequest request = new()
        {
            Topics = copies.Select(static copy => copy.Key)
                .ByTopic(
                    static (name, numbers) => new DescribeLogDirsRequest.DescribableLogDirTopic { Topic = name, Partitions = numbers }),
        };
        if (request.Topics.Length == 0 || !cluster.Serves(ApiKey.DescribeLogDirs)) return [];
        var replicas =
            from broker in cluster.Admin.CallAll<DescribeLogDirsRequest, DescribeLogDirsResponse>(
                "describeLogDirs", request, static _ => default)
            from directory in broker.Response.Results
            from topic in directory.Topics
            from partition in topic.Partitions
            group partition.PartitionSize by new TopicPartition(topic.Name, partition.PartitionIndex);
        return replicas.ToDictionary(static sizes => sizes.Key, static sizes => sizes.Max());
    }

    private void Copy()
    {
        using LogCopier copier =
            new(new ClusterSource(cluster, isEndless: false), new BackupDestination(store, _logs, _run, report), pace, context.Time);
        copier.Add(_copies.Values);
        new CopyWait(context, report, pace, _copies.Values.Select(static copy => (copy, new LogRange(StartOf(copy), copy.Rules.Limit))))
            .Run(cluster.Admin.Settings.ApiTimeoutMs);
    }

    /// <summary>The point with the objects of this run, each of which a listing has shown.</summary>
    private Point Finish(Point point)
    {
        Func<IEnumerable<LogObject>, LogObject?> findMissing = ListObjects();
        return point with { Topics = point.Topics.ToArray(FinishTopic) };

        PointTopic FinishTopic(PointTopic topic)
        {
            PointPartition[] partitions = topic.Partitions.ToArray((read, index) =>
            {
                TopicPartition key = new(topic.Name, index);
                PointPartition stored = _logs[key].Finish(read.Problem ?? CopyWait.FindProblem(_copies[key], read.End), point.TimeMs);
                return findMissing(stored.Objects) is { } lost ? stored with { Problem = $"The object {lost.Key} is missing." } : stored;
            });
            report.Problems(topic.Name, partitions.Select(static partition => partition.Problem));
            return topic with { Partitions = partitions };
        }
    }
}
