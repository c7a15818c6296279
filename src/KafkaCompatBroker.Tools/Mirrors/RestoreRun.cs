using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.Mirrors.Clusters;
using KafkaCompatBroker.Tools.Mirrors.Copying;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>
/// Copies the records of a point, then sets the offsets of groups, and then makes the topics writable. A topic of which anything is missing
/// stays a copy, so that the same command continues it.
/// </summary>
internal sealed class RestoreRun(ToolContext context, ClusterAccess cluster, MirrorTopics mirrors, CopyReport report)
{
    private readonly Dictionary<TopicPartition, PartitionCopy> _copies = [];
    private readonly HashSet<string> _unfinished = [];

    public void Run(RestoredTopic[] topics, IEnumerable<PointGroup> groups, ILogSource source, CopyPace pace)
    {
        Copy(topics, source, pace);
        int groupsSet = groups.Count(SetOffsets);
        string[] restored =
            mirrors.Stop([.. topics.Where(topic => !_unfinished.Contains(topic.Note.Name)).Select(static topic => topic.Note)]);
        foreach (string name in _unfinished.Order(StringComparer.Ordinal))
        {
            report.Problem(
                $"{name} is incomplete and accepts no producers. Run this again, or accept it: kafka-broker mirror stop --topics {name}");
        }

        report.Say(
            $"Restored {CopyReport.Count(restored.Length, "topic")} with {BalanceClient.Size(pace.Bytes)}, "
            + $"and the offsets of {CopyReport.Count(groupsSet, "group")}.");
    }

    private static LogRange RangeOf(PartitionCopy copy) => new(copy.Topic.Partitions[copy.Index].Start, copy.Rules.Limit);

    private void Copy(RestoredTopic[] topics, ILogSource source, CopyPace pace)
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
                };
            }
        }

        using (LogCopier copier = new(source, new ClusterDestination(cluster), pace, context.Time))
        {
            copier.Add(_copies.Values);
            CopyWait wait = new(context, report, pace, _copies.Values.Select(static copy => (copy, RangeOf(copy))));
            wait.Run(cluster.Admin.Settings.ApiTimeoutMs);
        }

        foreach ((PointTopic topic, var note) in topics)
        {
            string?[] problems = topic.Partitions.ToArray((partition, index) => partition.Problem is { } problem
                ? $"The source lacks the records from offset {partition.End} on. {problem}"
                : CopyWait.FindProblem(_copies[new(topic.Name, index)], partition.End));
            report.Problems(note.Name, problems);
            if (problems.Any(static problem => problem is not null)) _unfinished.Add(note.Name);
        }
    }

    /// <summary>No offset is set beyond the records that are there. Returns whether any was set.</summary>
    private bool SetOffsets(PointGroup group)
    {
        GroupOffset[] offsets =
        [
            .. from offset in @group.Offsets
               let copy = _copies.GetValueOrDefault(offset.Key())
               where copy is { End: >= 0 }
               select offset with { Topic = copy.Target.Name, Offset = Math.Min(offset.Offset, copy.End) },
        ];
        if (offsets.Length == 0) return false;
        string failure = $"The offsets of the group {group.Id} were not set; --skip-groups restores without them.";
        // A higher offset is set back too: a consumer that kept running may have begun at the end of a partition that was being filled.
        if (report.Try(failure, () => GroupCalls.Apply(cluster, group with { Offsets = offsets }, earlier: null))) return true;
        _unfinished.UnionWith(offsets.Select(static offset => offset.Topic));
        return false;
    }
}
