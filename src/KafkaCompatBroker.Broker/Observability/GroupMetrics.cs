using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Coordination.Groups;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Observability.Metric;

namespace KafkaCompatBroker.Broker.Observability;

/// <summary>
/// How far groups lag behind, told by their coordinator under the names of kafka_exporter. Partitions of which a group has committed
/// nothing are left out. Groups without members are told, too: a consumer that died is what the alerts are for.
/// </summary>
internal sealed class GroupMetrics(CoordinatorRuntime<GroupShard> groups, PartitionEnds ends) : IMetricsSource
{
    private static readonly BeanType ByState = new("kafka.coordinator.group", "GroupMetadataManager");
    private static readonly BeanType Coordinator = new("kafka.server", "group-coordinator-metrics");
    private static readonly string[] States = ["Stable", "Empty", "Dead", "PreparingRebalance", "CompletingRebalance"];
    private static readonly string[] ConsumerStates = ["empty", "assigning", "reconciling", "stable", "dead"];
    private static readonly Metric Lag = Gauge("kafka_consumergroup_lag", "Records of a partition that a group has not committed yet.");

    private static readonly MetricRow<WatchedGroup>[] OfGroups =
    [
        new(Gauge("kafka_consumergroup_members", "Members of a group."), static one => one.Group.MemberCount),
    ];

    private static readonly MetricRow<WatchedPosition>[] OfPartitions =
    [
        new(Gauge("kafka_consumergroup_current_offset", "Offset that a group has committed."), static one => one.Position.Offset),
        new(Lag, static one => one.Lag),
    ];

    private static readonly MetricRow<WatchedPosition>[] Ages =
    [
        new(Gauge("kafka_consumer_lag_millis", "Age of the oldest record that a group has not committed; 0 when there is none."),
            static one => one.LagMs),
    ];

    private static readonly MetricRow<WatchedTopic>[] OfTopics =
    [
        new(Gauge("kafka_consumergroup_current_offset_sum", "Offsets that a group has committed in a topic, added up."),
            static one => one.Offsets),
        new(Gauge("kafka_consumergroup_lag_sum", "Records of a topic that a group has not committed yet."), static one => one.Lag),
    ];

    public bool? IsOfBroker => true;

    public async ValueTask WriteAsync(MetricsWriter writer)
    {
        ShardAnswer<IReadOnlyList<GroupProgress>>[] answers = await groups.ReadAllAsync<IReadOnlyList<GroupProgress>>(
            static (shard, step, reply) => shard.Progress(step, reply)).ConfigureAwait(false);
        List<GroupProgress> all = [.. answers.SelectMany(static answer => answer.Response ?? [])];
        AddCounts(writer, all);
        if (!writer.Wants(Lag))
            return;

        all.RemoveAll(group => !writer.Config.Groups.Admits(group.GroupId));
        writer.Add(OfGroups, all.ConvertAll(static group => new WatchedGroup(group)));
        List<WatchedPosition> positions = await FindEndsAsync(all, writer.Config.Topics).ConfigureAwait(false);
        List<WatchedTopic> topics = SumByTopic(positions);
        writer.Add(OfPartitions, positions);
        writer.Add(OfTopics, topics);
        // Each age is a read of a log, and ages cannot be added up.
        writer.Add(Ages, positions.Count <= writer.Config.SeriesMax ? positions : topics.ConvertAll(static topic => topic.MostBehind));
    }

    private static void AddCounts(MetricsWriter writer, List<GroupProgress> all)
    {
        writer.Add(ByState.Gauge("NumOffsets", "Committed offsets that this broker keeps."), all.Sum(static group => group.Offsets.Count));
        writer.Add(ByState.Gauge("NumGroups", "Groups that this broker coordinates."), all.Count);
        foreach (string state in States)
            writer.Add(ByState.Gauge($"NumGroups{state}", $"Groups in the state {state}."), all.Count(group => group.StateName == state));
        Metric byKind = Coordinator.Attribute("group-count", "Groups that this broker coordinates, by their protocol.");
        foreach (GroupKind kind in Enum.GetValues<GroupKind>())
            writer.Add(byKind, all.Count(group => group.Kind == kind), ("protocol", kind.ToString().ToLowerInvariant()));
        Metric consumers = Coordinator.Attribute("consumer-group-count", "Groups of the consumer protocol, by their state.");
        foreach (string state in ConsumerStates)
        {
            int count = all.Count(one => one.Kind == GroupKind.Consumer && state.Equals(one.StateName, StringComparison.OrdinalIgnoreCase));
            writer.Add(consumers, count, ("state", state));
        }
    }

    private async Task<List<WatchedPosition>> FindEndsAsync(List<GroupProgress> all, NameFilter topics)
    {
        HashSet<TopicPartition> wanted = [];
        foreach (CommittedPosition position in all.SelectMany(static group => group.Offsets))
            wanted.Add(new(position.Topic, position.Partition));
        wanted.RemoveWhere(name => !topics.Admits(name.Topic));
        IReadOnlyDictionary<TopicPartition, PartitionEnd> found = await ends.FindAsync(wanted).ConfigureAwait(false);
        List<WatchedPosition> positions = new(all.Sum(static group => group.Offsets.Count));
        foreach (GroupProgress group in all)
        {
            foreach (CommittedPosition position in group.Offsets)
            {
                TopicPartition name = new(position.Topic, position.Partition);
                // Some clients commit -1 for a partition that they have not read.
                if (position.Offset >= 0 && (found.TryGetValue(name, out PartitionEnd? end) || wanted.Contains(name)))
                    positions.Add(new(group.GroupId, position, end));
            }
        }

        return positions;
    }

    // Positions of one topic follow each other.
    private static List<WatchedTopic> SumByTopic(List<WatchedPosition> positions)
    {
        List<WatchedTopic> topics = [];
        foreach (WatchedPosition one in positions)
        {
            if (topics is [.., var last] && last.MostBehind.FoldsWith(one))
            {
                topics[^1] = new(
                    one.Lag > (last.MostBehind.Lag ?? -1) ? one : last.MostBehind, last.Offsets + one.Position.Offset,
                    one.Lag is null ? last.Lag : last.Lag.GetValueOrDefault() + one.Lag);
            }
            else
            {
                topics.Add(new(one, one.Position.Offset, one.Lag));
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

    private readonly record struct WatchedTopic(WatchedPosition MostBehind, double Offsets, long? Lag) : IMetricSubject<WatchedTopic>
    {
        public void Label(MetricsWriter writer, bool isFolded)
        {
            writer.Label("consumergroup", MostBehind.GroupId);
            writer.Label("topic", isFolded ? MetricsWriter.All : MostBehind.Position.Topic);
        }

        public bool FoldsWith(WatchedTopic other) => other.MostBehind.GroupId == MostBehind.GroupId;
    }
}
