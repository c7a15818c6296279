using System.Globalization;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Comparing;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>
/// Copies the records of a point. The objects of a backup go in steps, each of which fits into the room that the fullest log directory then
/// has. So no disk is filled, and a tiered topic may be larger than the disks.
/// </summary>
internal sealed class RestoreSteps(ICluster cluster, CopyReport report, Func<ICopier> startCopier)
{
    private const int PollMs = 500;

    // With default properties, an uploaded segment leaves the disk within seven minutes.
    private const int UploadTimeoutMs = 900_000;

    public long Bytes { get; private set; }

    /// <summary>How far each partition of the source has been restored.</summary>
    public Dictionary<TopicPartition, long> Ends { get; } = [];

    /// <summary>Why partitions have not reached the end of the point.</summary>
    public Dictionary<TopicPartition, string> Failures { get; } = [];

    public void Run(CopiedTopic[] topics, bool watchesRoom)
    {
        // One that has a problem may still have earlier records. Tiered topics come last, because they take whatever room there is.
        List<Pending> pending =
        [
            .. from topic in topics.OrderBy(static topic => topic.IsTiered)
               from key in topic.Source.Keys()
               where topic.Source.Partitions[key.Partition] is not { Problem: not null, End: 0 }
               select new Pending(topic, key, topic.Source.Partitions[key.Partition]),
        ];
        int timeoutMs = topics.Any(static topic => topic.IsTiered) ? UploadTimeoutMs : 0;
        for (long sinceMs = report.NowMs; pending.Count > 0;)
        {
            // Positions follow when all other topics have their records.
            List<Pending> due = pending.FindAll(static each => each.Topic.Source.HasPositions != true);
            if (due.Count == 0 && Failures.Count > 0) return;
            if (due.Count == 0) due = pending;
            PartitionCopy[] step = watchesRoom ? [.. PlanStep(due)] : due.ToArray(static each => each.UpTo(each.Stored.End));
            if (step.Length > 0)
            {
                Copy(step);
                pending.RemoveAll(each => Failures.ContainsKey(each.Key) || Ends.GetValueOrDefault(each.Key, -1) >= each.Stored.End);
                sinceMs = report.NowMs;
                continue;
            }

            if (report.NowMs - sinceMs >= timeoutMs) break;
            report.ShowProgress(static () => "Waiting until tiered storage makes room; a lower local.retention.bytes lets it.");
            report.Pause(PollMs);
        }

        report.ShowProgress(null);
        foreach (Pending each in pending) Failures[each.Key] = "A disk is nearly full. Make room, or take the risk with --force.";
    }

    private IEnumerable<PartitionCopy> PlanStep(List<Pending> pending)
    {
        var restored = cluster.Topics.ListOffsets(pending.ToArray(static each => each.Target), OffsetKind.HighWatermark);
        long room = cluster.Mirrors.ReadRoom([]).SelectMany(static broker => broker.SpareBytes).DefaultIfEmpty(long.MaxValue).Min();
        foreach (Pending each in pending)
        {
            long end = Math.Max(restored[each.Target].Offset, Ends.GetValueOrDefault(each.Key));
            LogObject[] rest = [.. each.Stored.Objects.Where(stored => stored.NextOffset > end)];
            LogObject[] fitting = [.. rest.TakeWhile(stored => (room -= stored.Bytes) >= 0)];
            if (fitting.Length == rest.Length) yield return each.UpTo(each.Stored.End);
            else if (fitting is [.., var last]) yield return each.UpTo(last.NextOffset);
        }
    }

    private void Copy(PartitionCopy[] copies)
    {
        using (ICopier copier = startCopier())
        {
            copier.Add(copies);
            new CopyWait(report, copier, copies.Select(static copy => (copy, RangeOf(copy)))).Run(cluster.TimeoutMs);
            Bytes = copier.Bytes;
        }

        foreach (PartitionCopy copy in copies)
        {
            if (copy.End >= 0) Ends[copy.Key] = copy.End;
            if (CopyWait.FindProblem(copy, copy.Rules.Limit) is { } problem) Failures[copy.Key] = problem;
        }

        static LogRange RangeOf(PartitionCopy copy) => new(copy.Topic.Partitions[copy.Index].Start, copy.Rules.Limit);
    }

    private sealed record Pending(CopiedTopic Topic, TopicPartition Key, PointPartition Stored)
    {
        public TopicPartition Target => new(Topic.Note.Name, Key.Partition);

        // An append is never split over segments, and the last segment is never uploaded.
        private CopyRules Rules => new()
        {
            IsForCluster = true,
            PieceBytesMax = Topic.IsTiered && Topic.Rules.ForCopy(Topic.Source.Properties).TryGetValue("segment.bytes", out string? bytes)
                ? long.Parse(bytes, CultureInfo.InvariantCulture) : long.MaxValue,
        };

        public PartitionCopy UpTo(long limit) => new(Topic.Source, Key.Partition, Rules with { Limit = limit })
        {
            Target = (Topic.Note.Name, Topic.Note.TopicId),

            // A point does not change, so no tombstone can be missed.
            CompleteAtMs = PartitionCopy.NeedsNoKeyChecks,
        };
    }
}
