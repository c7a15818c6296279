using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>
/// The loop that all evening out shares: it moves something from the broker with the most to the one with the least, and tries the next
/// pair when nothing can move between those two.
/// </summary>
/// <param name="nodes">The brokers that take part.</param>
/// <param name="nodeCount">The number of all brokers.</param>
internal sealed class Leveling(PlannedNode[] nodes, int nodeCount)
{
    // A short list is searched whole. Of a long one a sample is taken, so that the time for a plan stays linear in its steps.
    private const int SearchedWholeMax = 96;
    private const int SampleSize = 6;

    private readonly List<PlannedPartition>[] _held = Enumerable.Range(0, nodeCount).ToArray(static _ => new List<PlannedPartition>());
    private readonly Dictionary<int, int> _cursors = [];
    private readonly HashSet<int> _exhaustedPairs = [];
    private readonly double[] _amounts = new double[nodeCount];

    public PlannedNode[] Nodes => nodes;

    public IReadOnlyList<PlannedPartition> HeldBy(PlannedNode node) => _held[node.Index];

    /// <summary>Sets the partitions that <see cref="Pick"/> chooses from, by their replicas or only by their preferred leaders.</summary>
    public void Offer(PlannedPartition[] partitions, bool byLeader)
    {
        _cursors.Clear();
        foreach (List<PlannedPartition> held in _held) held.Clear();
        foreach (PlannedPartition partition in partitions)
        {
            if (!partition.IsMovable) continue;
            foreach (PlannedNode node in partition.Replicas.AsSpan(0, byLeader ? 1 : partition.Replicas.Length))
            {
                _held[node.Index].Add(partition);
            }
        }
    }

    /// <summary>Whether two brokers differ by more than one in a count.</summary>
    public bool IsUneven(Func<PlannedNode, int> count)
    {
        int least = int.MaxValue;
        int most = 0;
        foreach (PlannedNode node in nodes)
        {
            int value = count(node);
            least = Math.Min(least, value);
            most = Math.Max(most, value);
        }

        return most - least > 1;
    }

    /// <param name="amountOf">What is evened out.</param>
    /// <param name="isUneven">Whether a pair of brokers, the one with more first, is worth a move.</param>
    /// <param name="tryMove">Plans a step that reduces their difference; false when there is none.</param>
    public void Run(
        Func<PlannedNode, double> amountOf, Func<PlannedNode, PlannedNode, bool> isUneven, Func<PlannedNode, PlannedNode, bool> tryMove)
    {
        _exhaustedPairs.Clear();
        PlannedNode[] ascending = [.. nodes];
        foreach (PlannedNode node in nodes) _amounts[node.Index] = amountOf(node);
        while (MoveOnce(ascending, isUneven, tryMove) is var (from, to))
        {
            _amounts[from.Index] = amountOf(from);
            _amounts[to.Index] = amountOf(to);
        }
    }

    /// <summary>The partition of a broker with the lowest cost; null when every cost is infinite.</summary>
    public PlannedPartition? Pick(PlannedNode from, PlannedNode to, Func<PlannedPartition, double> costOf)
    {
        List<PlannedPartition> held = _held[from.Index];
        bool isSampled = held.Count > SearchedWholeMax;
        int cursor = isSampled ? _cursors.GetValueOrDefault(Pair(from, to)) : 0;
        PlannedPartition? best = null;
        double least = double.PositiveInfinity;
        for (int seen = 0, found = 0; seen < held.Count && least > 0 && !(isSampled && found == SampleSize); seen++)
        {
            PlannedPartition partition = held[cursor];
            cursor = cursor + 1 == held.Count ? 0 : cursor + 1;
            double cost = costOf(partition);
            if (double.IsFinite(cost)) found++;
            if (cost < least)
            {
                best = partition;
                least = cost;
            }
        }

        if (isSampled) _cursors[Pair(from, to)] = cursor;
        return best;
    }

    private int Pair(PlannedNode from, PlannedNode to) => (from.Index * nodeCount) + to.Index;

    private (PlannedNode From, PlannedNode To)? MoveOnce(
        PlannedNode[] ascending, Func<PlannedNode, PlannedNode, bool> isUneven, Func<PlannedNode, PlannedNode, bool> tryMove)
    {
        SortNearlySorted(ascending);
        for (int high = ascending.Length - 1; high > 0; high--)
        {
            for (int low = 0; low < high && isUneven(ascending[high], ascending[low]); low++)
            {
                PlannedNode from = ascending[high];
                PlannedNode to = ascending[low];
                if (_exhaustedPairs.Contains(Pair(from, to))) continue;
                if (tryMove(from, to)) return (from, to);
                _exhaustedPairs.Add(Pair(from, to));
            }
        }

        return null;
    }

    // An insertion sort: only two brokers change their place with each step, and equal ones keep their order.
    private void SortNearlySorted(PlannedNode[] ascending)
    {
        for (int next = 1; next < ascending.Length; next++)
        {
            for (int at = next; at > 0 && _amounts[ascending[at - 1].Index] > _amounts[ascending[at].Index]; at--)
            {
                (ascending[at - 1], ascending[at]) = (ascending[at], ascending[at - 1]);
            }
        }
    }
}
