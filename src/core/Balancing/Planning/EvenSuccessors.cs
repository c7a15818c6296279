namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>
/// The second replica leads when the first stops. This evens out the second replicas of each leader's partitions, within each topic and
/// then over all topics, by changing the order of followers.
/// </summary>
internal static class EvenSuccessors
{
    public static void Plan(Layout layout)
    {
        foreach (var led in layout.Partitions.Where(static each => each.Replicas.Length > 1).GroupBy(static each => each.Replicas[0]))
        {
            int[] totals = new int[layout.Nodes.Length];
            foreach (PlannedPartition partition in led) totals[partition.Replicas[1].Index]++;
            int planned;
            do
            {
                planned = layout.Moves.Count;
                foreach (PlannedPartition partition in led.Where(static each => each.IsMovable)) Improve(layout, partition, totals);
            }
            while (layout.Moves.Count > planned);
        }
    }

    private static void Improve(Layout layout, PlannedPartition partition, int[] totals)
    {
        (PlannedNode leader, PlannedNode present) = (partition.Replicas[0], partition.Replicas[1]);
        PlannedNode best = present;

        // The counts leave this partition out, so every step makes them more even and the plan ends.
        (int OfTopic, int Total) least = (partition.Topic.Successions(leader, present) - 1, --totals[present.Index]);
        foreach (PlannedNode node in partition.Replicas.AsSpan(2))
        {
            (int, int) count = (partition.Topic.Successions(leader, node), totals[node.Index]);
            if (count.CompareTo(least) < 0 && node.IsUp && partition.IsInSync(node)) (best, least) = (node, count);
        }

        totals[best.Index]++;
        if (best != present) layout.SetSuccessor(partition, best);
    }
}
