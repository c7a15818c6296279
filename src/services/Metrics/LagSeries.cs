using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Metrics.Metric;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Consumer lag, under the names of kafka_exporter and with its meaning: the end offset minus the committed one. Empty groups are
/// reported too, because a dead consumer is what the alerts are for.
/// </summary>
internal static class LagSeries
{
    public static readonly Metric Lag = Gauge("kafka_consumergroup_lag", "End offset minus a group's committed offset.");

    private static readonly MetricRow<WatchedGroup>[] OfGroups =
    [
        new(Gauge("kafka_consumergroup_members", "Members of a group."), static series => series.Group.MemberCount),
    ];

    private static readonly MetricRow<WatchedPosition>[] OfPartitions =
    [
        new(Gauge("kafka_consumergroup_current_offset", "Offset that a group has committed."), static series => series.Position.Offset),
        new(Lag, static series => series.Lag),
    ];

    private static readonly MetricRow<WatchedTopic>[] OfTopics =
    [
        new(Gauge("kafka_consumergroup_current_offset_sum", "Offsets that a group has committed in a topic, added up."),
            static series => series.Offsets),
        new(Gauge("kafka_consumergroup_lag_sum", "Sum of a group's lag over the partitions of a topic."), static series => series.Lag),
    ];

    /// <param name="groups">Those that the operator wants to see.</param>
    /// <param name="ends">The partitions that the operator wants to see, with their ends where those are known.</param>
    public static void Write(MetricsWriter writer, List<GroupProgress> groups, Dictionary<TopicPartition, long?> ends)
    {
        writer.Add(OfGroups, groups.Select(static group => new WatchedGroup(group)), groups.Count);
        List<WatchedTopic> topics = SumByTopic(PositionsOf(groups, ends), groups.Count, out int count);
        writer.Add(OfPartitions, PositionsOf(groups, ends), count);
        writer.Add(OfTopics, topics);
    }

    private static IEnumerable<WatchedPosition> PositionsOf(List<GroupProgress> groups, Dictionary<TopicPartition, long?> ends)
    {
        foreach (GroupProgress group in groups)
        {
            for (int index = 0; index < group.Offsets.Count; index++)
            {
                // Some clients commit -1 for a partition that they have not read.
                if (group.Offsets[index] is { Offset: >= 0 } at && ends.TryGetValue(new(at.Topic, at.Partition), out long? end))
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
            if (topics is [.., var last] && last.First.FoldsWith(position))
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

    private readonly record struct WatchedPosition(string GroupId, CommittedPosition Position, long? End) : IMetricSubject<WatchedPosition>
    {
        public long? Lag => End is { } end ? Math.Max(0, end - Position.Offset) : null;

        public void Label(MetricsWriter writer, bool isFolded)
        {
            writer.Label("consumergroup", GroupId);
            writer.LabelPartition(Position.Topic, Position.Partition, isFolded);
        }

        public bool FoldsWith(WatchedPosition other) => other.GroupId == GroupId && other.Position.Topic == Position.Topic;
    }

    private sealed class WatchedTopic(WatchedPosition first) : IMetricSubject<WatchedTopic>
    {
        public WatchedPosition First { get; } = first;

        public double Offsets { get; private set; } = first.Position.Offset;

        public long? Lag { get; private set; } = first.Lag;

        public void Add(WatchedPosition position)
        {
            Offsets += position.Position.Offset;
            Lag = position.Lag is null ? Lag : Lag.GetValueOrDefault() + position.Lag;
        }

        public void Label(MetricsWriter writer, bool isFolded)
        {
            writer.Label("consumergroup", First.GroupId);
            writer.Label("topic", isFolded ? MetricsWriter.All : First.Position.Topic);
        }

        public bool FoldsWith(WatchedTopic other) => other.First.GroupId == First.GroupId;
    }
}
