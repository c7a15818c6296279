using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Metrics.Metric;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Consumer lag, under the names of kafka_exporter. Partitions without a committed offset are left out. Empty groups are reported too,
/// because a dead consumer is what the alerts are for.
/// </summary>
internal static class LagSeries
{
    public static readonly Metric Lag = Gauge("kafka_consumergroup_lag", "Records of a partition that a group has not committed yet.");

    private static readonly MetricRow<WatchedGroup>[] OfGroups =
    [
        new(Gauge("kafka_consumergroup_members", "Members of a group."), static series => series.Group.MemberCount),
    ];

    private static readonly MetricRow<WatchedPosition>[] OfPartitions =
    [
        new(Gauge("kafka_consumergroup_current_offset", "Offset that a group has committed."), static series => series.Position.Offset),
        new(Lag, static series => series.Lag),
    ];

    private static readonly MetricRow<WatchedPosition>[] Ages =
    [
        new(Gauge("kafka_consumer_lag_millis", "Age of the oldest record that a group has not committed; 0 when there is none."),
            static series => series.LagMs),
    ];

    private static readonly MetricRow<WatchedTopic>[] OfTopics =
    [
        new(Gauge("kafka_consumergroup_current_offset_sum", "Offsets that a group has committed in a topic, added up."),
            static series => series.Offsets),
        new(Gauge("kafka_consumergroup_lag_sum", "Records of a topic that a group has not committed yet."), static series => series.Lag),
    ];

    /// <param name="groups">Those that the operator wants to see.</param>
    /// <param name="ends">The partitions that the operator wants to see, with their ends where those are known.</param>
    /// <param name="reportsAges">False where no log is at hand: only the ages that are 0 would be known.</param>
    public static void Write(
        MetricsWriter writer, List<GroupProgress> groups, Dictionary<TopicPartition, PartitionEnd?> ends, bool reportsAges = true)
    {
        writer.Add(OfGroups, groups.Select(static group => new WatchedGroup(group)), groups.Count);
        List<WatchedTopic> topics = SumByTopic(PositionsOf(groups, ends), groups.Count, out int count);
        writer.Add(OfPartitions, PositionsOf(groups, ends), count);
        writer.Add(OfTopics, topics);
        if (!reportsAges) return;

        // Each age is a read of a log, and ages cannot be added up.
        if (count <= writer.Config.SeriesMax)
        {
            writer.Add(Ages, PositionsOf(groups, ends), count);
        }
        else
        {
            int most = writer.Config.SeriesMax;
            if (topics.Count > most) topics.Sort(static (one, other) => Nullable.Compare(other.MostBehind.Lag, one.MostBehind.Lag));
            writer.Add(Ages, topics.Take(most).Select(static topic => topic.MostBehind), Math.Min(most, topics.Count));
        }
    }

    private static IEnumerable<WatchedPosition> PositionsOf(List<GroupProgress> groups, Dictionary<TopicPartition, PartitionEnd?> ends)
    {
        foreach (GroupProgress group in groups)
        {
            for (int index = 0; index < group.Offsets.Count; index++)
            {
                // Some clients commit -1 for a partition that they have not read.
                if (group.Offsets[index] is { Offset: >= 0 } at && ends.TryGetValue(new(at.Topic, at.Partition), out PartitionEnd? end))
                {
                    yield return new(group.GroupId, at, end);
                }
            }
        }
    }

    // Positions of one topic follow each other.
    private static List<WatchedTopic> SumByTopic(IEnumerable<WatchedPosition> positions, int groupCount, out int count)
    {
        List<WatchedTopic> topics = new(groupCount);
        count = 0;
        foreach (WatchedPosition position in positions)
        {
            count++;
            if (topics is [.., var last] && last.MostBehind.FoldsWith(position))
            {
                last.Add(position);
            }
            else
            {
                topics.Add(new(position));
            }
        }

        return topics;
    }

    private readonly record struct WatchedGroup(GroupProgress Group) : IMetricSubject<WatchedGroup>
    {
        public void Label(MetricsWriter writer, bool isFolded) =>
            writer.Label("consumergroup", isFolded ? MetricsWriter.All : Group.GroupId);

        public bool FoldsWith(WatchedGroup other) => true;
    }

    private readonly record struct WatchedPosition(string GroupId, CommittedPosition Position, PartitionEnd? End)
        : IMetricSubject<WatchedPosition>
    {
        public long? Lag => End is { } end ? Math.Max(0, end.Offset - Position.Offset) : null;

        public long? LagMs => Lag == 0 ? 0 : End?.AgeMs(Position.Offset);

        public void Label(MetricsWriter writer, bool isFolded)
        {
            writer.Label("consumergroup", GroupId);
            writer.LabelPartition(Position.Topic, Position.Partition, isFolded);
        }

        public bool FoldsWith(WatchedPosition other) => other.GroupId == GroupId && other.Position.Topic == Position.Topic;
    }

    private sealed class WatchedTopic(WatchedPosition first) : IMetricSubject<WatchedTopic>
    {
        public WatchedPosition MostBehind { get; private set; } = first;

        public double Offsets { get; private set; } = first.Position.Offset;

        public long? Lag { get; private set; } = first.Lag;

        public void Add(WatchedPosition position)
        {
            Offsets += position.Position.Offset;
            Lag = position.Lag is null ? Lag : Lag.GetValueOrDefault() + position.Lag;
            MostBehind = position.Lag > (MostBehind.Lag ?? -1) ? position : MostBehind;
        }

        public void Label(MetricsWriter writer, bool isFolded)
        {
            writer.Label("consumergroup", MostBehind.GroupId);
            writer.Label("topic", isFolded ? MetricsWriter.All : MostBehind.Position.Topic);
        }

        public bool FoldsWith(WatchedTopic other) => other.MostBehind.GroupId == MostBehind.GroupId;
    }
}
