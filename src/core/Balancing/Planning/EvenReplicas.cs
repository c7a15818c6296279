namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>
/// Evens out the replicas of each topic, then the bytes in proportion to the disks, then the number of all replicas. Only brokers whose
/// disks are known take part.
/// </summary>
internal sealed class EvenReplicas
{
    private const double Infinite = double.PositiveInfinity;

    // A move may overshoot, as long as it halves the difference between the two brokers.
    private const double OvershootMax = 1.5;
    private const int SwapCandidatesMax = 96;

    // Deviations from the mean disk usage. The gap between them keeps a small change from starting the moves again.
    private static readonly Tolerance ToBegin = new(0.15, 64 * 1024 * 1024);
    private static readonly Tolerance ToEnd = new(0.05, 1024 * 1024);

    private readonly Layout _layout;
    private readonly Leveling _leveling;
    private readonly double _meanShare;
    private readonly long[] _bytesOfTopic;

    public EvenReplicas(Layout layout)
    {
        PlannedNode[] nodes = Array.FindAll(layout.Nodes, static node => node is { IsUp: true, Disk.TotalBytes: > 0 });
        _layout = layout;
        _leveling = new Leveling(nodes, layout.Nodes.Length);
        _meanShare = nodes.Sum(static node => (double)node.Bytes) / nodes.Sum(Capacity);
        _bytesOfTopic = new long[layout.Nodes.Length];
    }

    public void Plan(bool isEveningOut)
    {
        if (_leveling.Nodes.Length < 2) return;
        int before = _layout.Moves.Count;
        foreach (PlannedTopic topic in _layout.Topics)
        {
            if (topic.Partitions.Length > 1 && _leveling.IsUneven(topic.ReplicasOn)) LevelTopic(topic);
        }

        _leveling.Offer(_layout.Partitions, byLeader: false);
        bool HasBegun() => isEveningOut || _layout.Moves.Count > before;
        if (!HasBegun()) LevelBytes(ToBegin);
        if (!HasBegun()) LevelCounts(ToBegin);
        if (!HasBegun()) return;
        LevelBytes(ToEnd);
        LevelCounts(ToEnd);
    }

    private static double Capacity(PlannedNode node) => node.Disk!.TotalBytes;

    private static double Share(PlannedNode node) => node.Bytes / Capacity(node);

    /// <summary>The bytes whose move would give two brokers the same share of their disks.</summary>
    private static double BytesToEqual(PlannedNode from, PlannedNode to) =>
        (Share(from) - Share(to)) / ((1 / Capacity(from)) + (1 / Capacity(to)));

    private static bool KeepsTopicEven(PlannedPartition partition, PlannedNode from, PlannedNode to) =>
        partition.CanMove(from, to) && partition.Topic.ReplicasOn(from) > partition.Topic.ReplicasOn(to);

    private double Surplus(PlannedNode node) => node.Bytes - (_meanShare * Capacity(node));

    private double Allowance(PlannedNode node, Tolerance tolerance) =>
        Math.Max(tolerance.Fraction * _meanShare * Capacity(node), tolerance.BytesMin);

    private bool TryMove(PlannedPartition? partition, PlannedNode from, PlannedNode to)
    {
        if (partition is not null) _layout.Move(partition, BalanceGoal.EvenReplicas, from, to);
        return partition is not null;
    }

    // The replicas are chosen so that the topic's bytes become even together with its counts, which saves moving others later.
    private void LevelTopic(PlannedTopic topic)
    {
        _leveling.Offer(topic.Partitions, byLeader: false);
        Array.Clear(_bytesOfTopic);
        foreach (PlannedPartition partition in topic.Partitions)
        {
            foreach (PlannedNode node in partition.Replicas) _bytesOfTopic[node.Index] += partition.Bytes;
        }

        _leveling.Run(node => topic.ReplicasOn(node), (from, to) => topic.ReplicasOn(from) - topic.ReplicasOn(to) > 1, (from, to) =>
        {
            double ideal = (double)(_bytesOfTopic[from.Index] - _bytesOfTopic[to.Index]) / (topic.ReplicasOn(from) - topic.ReplicasOn(to));
            PlannedPartition? chosen = _leveling.Pick(
                from, to, partition => partition.CanMove(from, to) ? Math.Abs(partition.Bytes - ideal) : Infinite);
            _bytesOfTopic[from.Index] -= chosen?.Bytes ?? 0;
            _bytesOfTopic[to.Index] += chosen?.Bytes ?? 0;
            return TryMove(chosen, from, to);
        });
    }

    private void LevelBytes(Tolerance tolerance) => _leveling.Run(
        Share,
        (from, to) => (Surplus(from) > Allowance(from, tolerance) || -Surplus(to) > Allowance(to, tolerance))
            && 2 * BytesToEqual(from, to) > Math.Min(Allowance(from, tolerance), Allowance(to, tolerance)),
        (from, to) =>
        {
            double equal = BytesToEqual(from, to);
            double ideal = Surplus(from) > 0 && Surplus(to) < 0 ? Math.Min(Surplus(from), -Surplus(to)) : equal;

            // Replicas so small that all of them together would not help are left where they are.
            PlannedPartition? chosen = _leveling.Pick(from, to, partition =>
                (double)partition.Bytes * from.Replicas >= ideal && partition.Bytes <= OvershootMax * equal
                && KeepsTopicEven(partition, from, to) ? Math.Abs(partition.Bytes - ideal) : Infinite);
            return TryMove(chosen, from, to) || TrySwap(from, to, ideal, OvershootMax * equal);
        });

    /// <summary>Exchanges a larger replica for a smaller one of the same topic, which keeps the topic's counts.</summary>
    private bool TrySwap(PlannedNode from, PlannedNode to, double idealBytes, double bytesMax)
    {
        (PlannedPartition Larger, PlannedPartition Smaller)? best = null;
        double bestGainPerByte = 0;
        foreach (PlannedPartition larger in _leveling.HeldBy(from).Where(partition => partition.CanMove(from, to)).Take(SwapCandidatesMax))
        {
            foreach (PlannedPartition smaller in larger.Topic.Partitions.AsSpan(0, Math.Min(larger.Topic.Partitions.Length, 256)))
            {
                long difference = larger.Bytes - smaller.Bytes;
                if (difference < idealBytes / 10 || difference > bytesMax || !smaller.CanMove(to, from)) continue;
                double gainPerByte = Math.Min(difference, idealBytes) / (larger.Bytes + smaller.Bytes);
                if (gainPerByte > bestGainPerByte)
                {
                    best = (larger, smaller);
                    bestGainPerByte = gainPerByte;
                }
            }
        }

        return best is var (outgoing, incoming) && TryMove(outgoing, from, to) && TryMove(incoming, to, from);
    }

    // Many small topics can each be even while their sum is not. The smallest replicas move, and only while the bytes stay even.
    private void LevelCounts(Tolerance tolerance)
    {
        double mean = _leveling.Nodes.Average(static node => node.Replicas);
        double allowed = tolerance.Fraction * mean;
        _leveling.Run(
            static node => node.Replicas,
            (from, to) => from.Replicas - to.Replicas > Math.Max(1, allowed)
                && (from.Replicas - mean > allowed || mean - to.Replicas > allowed),
            (from, to) =>
            {
                double bytesMax = Math.Max(0, Math.Min(Surplus(from) + Allowance(from, ToEnd), Allowance(to, ToEnd) - Surplus(to)));
                PlannedPartition? chosen = _leveling.Pick(
                    from, to, partition => partition.Bytes <= bytesMax && KeepsTopicEven(partition, from, to) ? partition.Bytes : Infinite);
                return TryMove(chosen, from, to);
            });
    }

    /// <summary>How far a broker may be from the mean: a fraction of the mean, and for bytes at least a fixed amount.</summary>
    private sealed record Tolerance(double Fraction, long BytesMin);
}
