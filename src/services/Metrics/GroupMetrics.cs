using KafkaCompatBroker.Broker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>The groups that this broker coordinates: how many they are, and how far they lag behind.</summary>
internal sealed class GroupMetrics(GroupLag lag, PartitionEnds ends) : IMetricsSource
{
    private static readonly BeanType ByState = new("kafka.coordinator.group", "GroupMetadataManager");
    private static readonly BeanType Coordinator = new("kafka.server", "group-coordinator-metrics");
    private static readonly string[] States = ["Stable", "Empty", "Dead", "PreparingRebalance", "CompletingRebalance"];

    public bool? IsOfBroker => true;

    public async ValueTask WriteAsync(MetricsWriter writer)
    {
        List<GroupProgress> all = await lag.ListAsync().WithoutHostPool();
        AddCounts(writer, all);
        if (!writer.Wants(LagSeries.Lag) && !UnreadSeries.AreWanted(writer)) return;

        all.RemoveAll(group => !writer.Config.Groups.Admits(group.GroupId));
        HashSet<TopicPartition> wanted =
            [.. all.SelectMany(static group => group.Offsets, static (_, at) => new TopicPartition(at.Topic, at.Partition))];
        wanted.RemoveWhere(name => !writer.Config.Topics.Admits(name.Topic));
        LagSeries.Write(writer, all, await ends.FindAsync(wanted).WithoutHostPool());
        UnreadSeries.Write(writer, await lag.MeasureAsync(all, writer.Config.Topics.Admits).WithoutHostPool());
    }

    private static void AddCounts(MetricsWriter writer, List<GroupProgress> all)
    {
        writer.Add(ByState.Gauge("NumOffsets", "Committed offsets that this broker keeps."), all.Sum(static group => group.Offsets.Count));
        writer.Add(ByState.Gauge("NumGroups", "Groups that this broker coordinates."), all.Count);
        foreach (string state in States)
        {
            writer.Add(ByState.Gauge($"NumGroups{state}", $"Groups in the state {state}."), all.Count(group => group.StateName == state));
        }

        Metric byKind = Coordinator.Attribute("group-count", "Groups that this broker coordinates, by their protocol.");
        foreach (GroupKind kind in Enum.GetValues<GroupKind>())
        {
            writer.Add(byKind, all.Count(group => group.Kind == kind), ("protocol", kind.ToString().ToLowerInvariant()));
        }

        AddStates(GroupKind.Consumer, "empty", "assigning", "reconciling", "stable", "dead");
        AddStates(GroupKind.Share, "empty", "stable", "dead");
        AddStates(GroupKind.Streams, "empty", "not_ready", "assigning", "reconciling", "stable", "dead");

        void AddStates(GroupKind kind, params ReadOnlySpan<string> states)
        {
            Metric metric = Coordinator.Attribute($"{kind}-group-count".ToLowerInvariant(), $"{kind} groups, by their state.");
            foreach (string state in states)
            {
                string name = state.Replace("_", "", StringComparison.Ordinal);
                int count = all.Count(group => group.Kind == kind && name.Equals(group.StateName, StringComparison.OrdinalIgnoreCase));
                writer.Add(metric, count, ("state", state));
            }
        }
    }
}
