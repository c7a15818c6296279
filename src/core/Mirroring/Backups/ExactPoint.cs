using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>A point between two that were stored: the earlier one, and the batches of the later one up to a timestamp.</summary>
/// <param name="timeMs">The timestamp.</param>
/// <param name="read">Returns the verified bytes of an object.</param>
public sealed class ExactPoint(long timeMs, Func<LogObject, byte[]> read)
{
    /// <summary>The topics that stay at the earlier point, each with the reason.</summary>
    public Dictionary<string, string> NotContinued { get; } = [];

    /// <summary>The offsets of groups, the positions and the settings are those of the earlier point.</summary>
    public Point Between(Point earlier, Point later)
    {
        Dictionary<string, PointTopic> topics = earlier.Topics.ToDictionary(static topic => topic.Name);
        foreach (PointTopic gone in earlier.TopicsLackingIn(later)) NotContinued[gone.Name] = "The next restore point lacks the topic.";
        foreach (PointTopic next in later.Topics)
        {
            PointTopic? topic = topics.GetValueOrDefault(next.Name);
            if (NotContinued.ContainsKey(next.Name) || next.HasPositions == true || topic?.HasPositions == true) continue;
            PointPartition[] partitions = next.Partitions.ToArray((partition, index) => Extend(
                topic is null ? new(partition.Start, partition.Start) : topic.Partitions.ElementAtOrDefault(index) ?? new(0, 0), partition,
                TopicProperties.IsCompacted(next.Properties)));

            // Without a record up to that time, nothing shows that a new topic existed then.
            if (topic is null && partitions.All(static partition => partition.Start == partition.End)) continue;
            if (Array.Find(partitions, static each => each.Problem is not null) is { } broken) NotContinued[next.Name] = broken.Problem!;
            else topics[next.Name] = (topic is { Properties.Count: > 0 } ? topic : next) with { Partitions = partitions };
        }

        return earlier with
        {
            TimeMs = timeMs,
            Topics = [.. topics.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal)],
            Groups = WithNewPartitions(earlier, later, topics),
            Subjects = later.Subjects,
        };
    }

    // In a partition without an offset, a consumer would begin at the end. So a group gets the start of each partition that was added to
    // one of its topics between the points, or that it began to read then.
    private static PointGroup[] WithNewPartitions(Point earlier, Point later, Dictionary<string, PointTopic> topics)
    {
        Dictionary<string, int> counts = earlier.Topics.ToDictionary(static topic => topic.Name, static topic => topic.Partitions.Count);
        var offsets = earlier.Groups.ToDictionary(static group => group.Id, static group => group.Offsets);
        return [.. earlier.Groups.Concat(PointGroup.Within(later.Groups, topics.ContainsKey)).GroupBy(static group => group.Id, Joined)];

        PointGroup Joined(string id, IEnumerable<PointGroup> both)
        {
            HashSet<TopicPartition> read = [.. both.SelectMany(static group => group.Offsets).Select(static offset => offset.Key())];
            IEnumerable<GroupOffset> starts =
                from name in read.Select(static key => key.Topic).Distinct().Where(topics.ContainsKey)
                from each in topics[name].Partitions.Index()
                where each.Index >= counts.GetValueOrDefault(name) || read.Contains(new(name, each.Index))
                select new GroupOffset(name, each.Index, each.Item.Start, "");
            return both.First() with { Offsets = [.. offsets.GetValueOrDefault(id, []).UnionBy(starts, static offset => offset.Key())] };
        }
    }

    private PointPartition Extend(PointPartition earlier, PointPartition later, bool isCompacted)
    {
        if ((later.IsReplaced && earlier.Start < earlier.End) || later.Start > earlier.End)
        {
            return earlier with { Problem = "The next restore point does not continue this one: records were deleted or replaced." };
        }

        // A partition is copied anew when its tombstones may have gone unseen.
        if (isCompacted && earlier.Objects is [.., var last] && !later.Objects.Contains(last)
            && new KeyComparison(new(LogObjects.AsLog(earlier, read)), new(LogObjects.AsLog(later, read))).FindMissingKey() is { } erased)
        {
            return earlier with { Problem = $"The key at offset {erased} was erased between two restore points, and neither tells when." };
        }

        List<LogObject> objects = [.. earlier.Objects];
        foreach (LogObject stored in later.Objects.Where(stored => stored.NextOffset > earlier.End))
        {
            objects.Add(stored);
            if (stored.MaxTimestampMs > timeMs && LogObjects.FindFirstAfter(read(stored), earlier.End, timeMs) is { } end)
            {
                return earlier with { End = end, Objects = objects, Problem = null };
            }
        }

        return earlier with { End = Math.Max(earlier.End, later.End), Objects = objects, Problem = later.Problem };
    }
}
