namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>Evens out the preferred leaders of each topic, then those of all topics, by changing the order of replicas.</summary>
internal static class EvenLeaders
{
    public static void Plan(Layout layout)
    {
        Leveling leveling = new(Array.FindAll(layout.Nodes, static node => node.IsUp), layout.Nodes.Length);
        foreach (PlannedTopic topic in layout.Topics)
        {
            if (topic.Partitions.Length > 1) Level(layout, leveling, topic.Partitions, topic.LeadersOn);
        }

        Level(layout, leveling, layout.Partitions, static node => node.Leaders);
    }

    private static void Level(Layout layout, Leveling leveling, PlannedPartition[] partitions, Func<PlannedNode, int> count)
    {
        if (!leveling.IsUneven(count)) return;
        leveling.Offer(partitions, byLeader: true);
        leveling.Run(node => count(node), (from, to) => count(from) - count(to) > 1, (from, to) =>
        {
            PlannedPartition? chosen = leveling.Pick(from, to, partition =>
                partition.Replicas[0] == from && partition.IsOn(to) && partition.IsInSync(to)
                && partition.Topic.LeadersOn(from) > partition.Topic.LeadersOn(to) ? 0 : double.PositiveInfinity);
            if (chosen is not null) layout.Prefer(chosen, to);
            return chosen is not null;
        });
    }
}
