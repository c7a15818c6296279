using System.IO.Hashing;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>
/// Stores the records that a point has beyond an earlier one. A backup does that once, or again if some were removed meanwhile.
/// </summary>
internal sealed class BackupPass(
    ICluster cluster, IBackupStore store, CopyReport report, Func<BackupLogs, ICopier> startCopier, string run)
{
    private readonly BackupLogs _logs = new(store, run, report);
    private readonly Dictionary<TopicPartition, PartitionCopy> _copies = [];
    private readonly HashSet<TopicPartition> _replaced = [];

    // The partitions with gaps that no comparison of keys has covered, and what the last comparison has found.
    private readonly HashSet<TopicPartition> _unchecked = [];
    private readonly Dictionary<TopicPartition, string> _erasures = [];
    private long? _firstPointMs;
    private bool _needsRenewal;

    /// <summary>The partitions of which compaction had removed records before the last pass read them.</summary>
    public HashSet<TopicPartition> Compacted { get; private set; } = [];

    /// <inheritdoc cref="PurgedWork.IsPossible"/>
    public bool HasMetDeletions { get; private set; }

    public bool NeedsAnotherPass =>
        Compacted.Count > 0 || HasMetDeletions || _needsRenewal || _copies.Values.Any(static copy => copy.NeedsNewCopy is not null);

    /// <summary>The topics with records that were purged or expired before any backup had them.</summary>
    public HashSet<string> Passed { get; } = [];

    /// <summary>What all passes have copied.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns the point with its objects. A dry run only says what it would copy.</summary>
    public Point Run(Point point, Point? previous)
    {
        _firstPointMs ??= point.TimeMs;
        _copies.Clear();
        _erasures.Clear();
        Dictionary<string, PointTopic> earlier = previous?.Topics.ToDictionary(static topic => topic.Name) ?? [];
        point = point with { Topics = point.Topics.ToArray(topic => Prepare(topic, earlier.GetValueOrDefault(topic.Name), point.TimeMs)) };
        RestartLogs(point);
        if (report.IsDryRun)
        {
            long offsets =
                _copies.Values.Sum(copy => Math.Max(0, copy.Rules.Limit - Math.Max(_logs[copy.Key].Copied.Range.End, StartOf(copy))));
            report.Say($"Would copy {CopyReport.Count(offsets, "offset")} of {CopyReport.Count(point.Topics.Count, "topic")}.");
            return point;
        }

        Copy();

        // The topic may have been compacted only for an erasure.
        PartitionCopy[] withGaps = [.. _copies.Values.Where(static copy => copy.HasMetGap)];
        foreach (PartitionCopy copy in withGaps) _logs[copy.Key].NoteGap(_firstPointMs.Value);
        Compacted =
        [
            .. from copy in withGaps
               let isNew = copy.HasUncheckedGaps && !_unchecked.Contains(copy.Key)
               where copy.IsDone && (isNew || TopicProperties.IsCompacted(copy.Topic.Properties) || _logs[copy.Key].MayLackTombstones)
               select copy.Key,
        ];
        _unchecked.UnionWith(from copy in withGaps where copy.HasUncheckedGaps select copy.Key);
        _needsRenewal = _copies.Keys.Any(key => _logs[key].NeedsRenewal(point.TimeMs));
        Point stored = Finish(point);
        HasMetDeletions = PurgedWork.IsPossible(point, stored);
        return stored;
    }

    /// <summary>Marks the partitions that may have a key which the source has erased. The next pass or run copies them anew.</summary>
    public Point CompareKeys(Point point)
    {
        if (_unchecked.Count == 0) return point;
        using ICopier copier = startCopier(_logs);
        PointTopic[] topics = point.Topics.ToArray(topic =>
            topic with { Partitions = topic.Partitions.ToArray((stored, index) => CompareKeys(new(topic.Name, index), stored, copier)) });
        report.ShowProgress(null);
        return point with { Topics = topics };
    }

    /// <summary>The point of the last pass, with what all passes have found.</summary>
    public Point Conclude(Point point, IReadOnlySet<TopicPartition> purged) => point with
    {
        Topics = point.Topics.ToArray(topic =>
        {
            PointPartition[] partitions = topic.Partitions.ToArray((partition, index) => partition with
            {
                IsReplaced = _replaced.Contains(new(topic.Name, index)),
                Problem = partition.Problem ?? FindRemoval(new(topic.Name, index), purged),
            });
            return topic with { Partitions = partitions };
        }),
    };

    private PointPartition CompareKeys(TopicPartition key, PointPartition stored, ICopier copier)
    {
        if (!_unchecked.Remove(key)) return stored;
        LogRead source = CopyWait.Paced(key, offset => cluster.Topics.Read(key, offset), report, copier);
        KeyComparison keys = new(new(LogObjects.AsLog(stored, store.ReadVerified)), new(source));
        string? problem = report.Attempt(() => keys.FindMissingKey()) is { } cause ? $"Its keys could not be compared. {cause}"
            : keys.MissingKey is { } erased ? KeyComparison.DescribeErasure(erased) : null;
        if (problem is null) return stored;
        report.Warn($"{key} has to be copied anew. {problem}");
        _erasures[key] = problem;
        Compacted.Add(key);
        return stored with { MayLackTombstones = true };
    }

    private string? FindRemoval(TopicPartition key, IReadOnlySet<TopicPartition> purged) =>
        _erasures.TryGetValue(key, out string? erasure) ? erasure
        : Compacted.Contains(key) ? "It is compacted faster than it is copied, so keys may be missing. Raise min.compaction.lag.ms."
        : purged.Contains(key) ? "Its records are deleted faster than they are copied, so a restored group would skip some. Back up "
            + "again, with a higher --bytes-per-second if that is set."
        : null;

    private static long StartOf(PartitionCopy copy) => copy.Topic.Partitions[copy.Index].Start;

    /// <summary>Makes the logs and the copies of a topic. One that cannot be read keeps its earlier properties.</summary>
    private PointTopic Prepare(PointTopic topic, PointTopic? earlier, long timeMs)
    {
        if (earlier is not null && !topic.Continues(earlier.Name, earlier.Id))
        {
            report.Warn($"{topic.Name} was deleted and created again. Earlier restore points keep the earlier topic.");
            earlier = null;
        }

        PointTopic prepared = topic.Properties.Count == 0 && earlier is not null
            ? topic with { Properties = earlier.Properties, Inherited = earlier.Inherited } : topic;
        foreach ((int index, PointPartition partition) in topic.Partitions.Index())
        {
            PointPartition? stored = earlier?.Partitions.ElementAtOrDefault(index);
            BackupLog log = _logs[new(topic.Name, index)] = new(stored) { IsCompacted = TopicProperties.IsCompacted(prepared.Properties) };
            if (partition.Problem is not null) continue;
            _copies[new(topic.Name, index)] = new(topic, index, new() { Limit = partition.End })
            {
                // After a gap, the objects of an earlier run are replaced anyway, so their keys need no comparison.
                CompleteAtMs = log.ContinuesEarlierRun(_firstPointMs!.Value)
                    ? PartitionCopy.NeedsNoKeyChecks : stored?.CompleteAtMs ?? timeMs,
                DefersKeyCheckUntilWallClockMs = long.MaxValue,
            };
        }

        return prepared;
    }

    /// <summary>Begins new copies where objects are lost, too big or too many, or may have keys that were erased.</summary>
    private void RestartLogs(Point point)
    {
        Func<IEnumerable<LogObject>, string?> findMissing = ListObjects();
        Dictionary<TopicPartition, long> sizes = cluster.Topics.ReadSizes(
            from copy in _copies.Values
            where _logs[copy.Key].Objects.Count > 1 && TopicProperties.IsCompacted(copy.Topic.Properties)
            select copy.Key);
        foreach (PartitionCopy copy in _copies.Values)
        {
            BackupLog log = _logs[copy.Key];
            string? missing = findMissing(log.Objects);
            if (missing is not null) report.Warn($"{copy.Key} is copied anew, because the object {missing}.");
            bool isWasteful = (sizes.TryGetValue(copy.Key, out long bytes) && log.IsWorthRestarting(bytes))
                || (log.IsFragmented && copy.Rules.Limit > log.Copied.Range.End);
            bool isPassed = !log.Copied.Range.IsEmpty && StartOf(copy) > log.Copied.Range.End;
            bool isOutdated = isPassed || log.MayLackTombstones || log.HasUnknownTombstones;
            if (missing is null && !isWasteful && !isOutdated && !HasErasedValues(copy.Key, point.TimeMs)) continue;
            if (isPassed) Passed.Add(copy.Topic.Name);
            log.TryRestart(isReplaced: isPassed);
            copy.CompleteAtMs = point.TimeMs;
        }
    }

    private bool HasErasedValues(TopicPartition key, long timeMs)
    {
        bool hasErased = false;
        report.Try(
            $"The backup of {key} may keep erased values until the next run.",
            () => hasErased = _logs[key].TryRenew(offset => cluster.Topics.Read(key, offset, bytesMax: 1), timeMs), isOptional: true);
        return hasErased;
    }

    /// <summary>Lists the store, and returns a search that names the first object which cannot be read, and why.</summary>
    private Func<IEnumerable<LogObject>, string?> ListObjects()
    {
        // Hashes take a twentieth of the memory of the keys. An archived object is listed with the size -1.
        List<ulong> listed = store.List(
            BackupKeys.Logs, static all => all.Select(static each => Hash(each.Key, each.IsArchived ? -1 : each.SizeBytes)).ToList());
        listed.Sort();
        return objects => objects.FirstOrDefault(stored => listed.BinarySearch(Hash(stored.Key, stored.Bytes)) < 0) is not { } lost ? null
            : listed.BinarySearch(Hash(lost.Key, -1)) < 0 ? $"{lost.Key} is missing or has another size"
            : $"{lost.Key} is archived. Exempt the backups from the bucket's lifecycle rule";

        static ulong Hash(string key, long bytes) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(key.AsSpan()), seed: bytes);
    }

    private void Copy()
    {
        using ICopier copier = startCopier(_logs);
        copier.Add(_copies.Values);
        CopyWait wait = new(report, copier, _copies.Values.Select(static copy => (copy, new LogRange(StartOf(copy), copy.Rules.Limit))))
        {
            Readers = copy => (
                LogObjects.AsLog(_logs[copy.Key].Finish(problem: null, report.WallClockMs), store.ReadVerified),
                offset => cluster.Topics.Read(copy.Key, offset)),
        };
        wait.Run(cluster.TimeoutMs);
        Bytes = copier.Bytes;
    }

    /// <summary>The point with the objects of this run, each of which a listing has shown.</summary>
    private Point Finish(Point point)
    {
        Func<IEnumerable<LogObject>, string?> findMissing = ListObjects();
        return point with { Topics = point.Topics.ToArray(FinishTopic) };

        PointTopic FinishTopic(PointTopic topic)
        {
            PointPartition[] partitions = topic.Partitions.ToArray((read, index) =>
            {
                TopicPartition key = new(topic.Name, index);
                PointPartition stored = _logs[key].Finish(read.Problem ?? CopyWait.FindProblem(_copies[key], read.End), point.TimeMs);
                if (stored.IsReplaced) _replaced.Add(key);
                return findMissing(stored.Objects) is { } lost ? stored with { Problem = $"The object {lost}." } : stored;
            });
            return topic with { Partitions = partitions };
        }
    }
}
