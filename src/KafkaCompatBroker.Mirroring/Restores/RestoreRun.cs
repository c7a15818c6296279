using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>
/// Copies the records of a point, then sets the offsets of groups, and then makes the topics writable. A topic of which anything is missing
/// stays a copy, so that the same command continues it.
/// </summary>
public sealed class RestoreRun(ICluster cluster, RestoreTerms terms, CopyReport report, Func<ICopier> startCopier)
{
    private readonly Dictionary<TopicPartition, PartitionCopy> _copies = [];
    private readonly HashSet<string> _unfinished = [];
    private long _bytes;

    public void Run(Point point, RestoreOrigin origin)
    {
        MirrorTopics mirrors = new(cluster, report);
        RestoredTopic[] topics = new RestorePlan(cluster, mirrors, report, terms.PropertiesOf(point, cluster), origin, terms).Create(point);
        if (report.IsDryRun) return;
        Copy(topics);
        int groupsSet = SetOffsets(topics, point.Groups.Where(group => !terms.SkipsGroups && terms.Filter.HasGroup(group.Id)));
        string[] restored =
            mirrors.Stop([.. topics.Where(topic => !_unfinished.Contains(topic.Note.Name)).Select(static topic => topic.Note)]);
        foreach (string name in _unfinished.Order(StringComparer.Ordinal))
        {
            report.Problem(
                $"{name} is incomplete and accepts no producers. Run this again, or accept it: kafka-broker mirror stop --topics {name}");
        }

        report.Say(
            $"Restored {CopyReport.Count(restored.Length, "topic")} with {CopyReport.Size(_bytes)}, "
            + $"and the offsets of {CopyReport.Count(groupsSet, "group")}.");
    }

    private static LogRange RangeOf(PartitionCopy copy) => new(copy.Topic.Partitions[copy.Index].Start, copy.Rules.Limit);

    private void Copy(RestoredTopic[] topics)
    {
        foreach ((PointTopic topic, var note) in topics)
        {
            foreach ((int index, PointPartition partition) in topic.Partitions.Index())
            {
                // One that has a problem may still have earlier records.
                if (partition is { Problem: not null, End: 0 }) continue;
                _copies[new(topic.Name, index)] = new(topic, index, new() { Limit = partition.End, IsForCluster = true })
                {
                    Target = (note.Name, note.TopicId),

                    // A point does not change, so no tombstone can be missed.
                    CompleteAtMs = long.MaxValue,
                    TrustsDeleteRetention = true,
                };
            }
        }

        using (ICopier copier = startCopier())
        {
            copier.Add(_copies.Values);
            CopyWait wait = new(report, copier, _copies.Values.Select(static copy => (copy, RangeOf(copy))));
            wait.Run(cluster.TimeoutMs);
            _bytes = copier.Bytes;
        }

        foreach ((PointTopic topic, var note) in topics)
        {
            string?[] problems = topic.Partitions.ToArray((partition, index) => partition.Problem is { } problem
                ? $"The source lacks the records from offset {partition.End} on. {problem}"
                : CopyWait.FindProblem(_copies[new(topic.Name, index)], partition.End));
            report.Problems(CopyProblem.OfPartitions(note.Name, problems));
            if (problems.Any(static problem => problem is not null)) _unfinished.Add(note.Name);
        }
    }

    /// <summary>Returns the number of groups that got offsets.</summary>
    private int SetOffsets(RestoredTopic[] topics, IEnumerable<PointGroup> ofPoint)
    {
        PointGroup[] groups = [.. ofPoint.Select(ToRestored).Where(static group => group.Offsets.Count > 0)];

        // A higher offset is set back too: a consumer that kept running may have begun at the end of a partition that was being filled.
        var failed = new OffsetCopy(cluster, topics.Select(static topic => topic.Note), report)
            .Set(groups, static (group, ours) => group.Offsets.Except(ours));
        foreach (PointGroup group in groups.Where(group => failed.ContainsKey(group.Id)))
        {
            report.Problem($"The offsets of the group {group.Id} were not set; --skip-groups restores without them. {failed[group.Id]}");
            _unfinished.UnionWith(group.Offsets.Select(static offset => offset.Topic));
        }

        return groups.Length - failed.Count;
    }

    /// <summary>No offset is set beyond the records that are there.</summary>
    private PointGroup ToRestored(PointGroup source) => source with
    {
        Offsets =
        [
            .. from offset in source.Offsets
               let copy = _copies.GetValueOrDefault(offset.Key())
               where copy is { End: >= 0 }
               select offset with { Topic = copy.Target.Name, Offset = Math.Min(offset.Offset, copy.End) },
        ],
    };
}
