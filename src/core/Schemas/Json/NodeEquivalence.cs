using Pair = (KafkaCompatBroker.Schemas.Json.SchemaNode Left, KafkaCompatBroker.Schemas.Json.SchemaNode Right);

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>Whether two schemas differ only in annotations, also in what their references name. Each pair is judged once.</summary>
internal sealed class NodeEquivalence(Comparison comparison)
{
    private readonly Dictionary<Pair, bool> _verdicts = [];
    private readonly Dictionary<IReadOnlyList<SchemaNode>, ILookup<int, int>> _indexesByShape = [];

    public bool AreEquivalent(SchemaNode? first, SchemaNode? second)
    {
        if (first is null || second is null) return first == second;
        comparison.Count(1);
        if (first.Shape != second.Shape) return false;
        if (!_verdicts.ContainsKey((first, second))) Judge((first, second));
        return _verdicts[(first, second)];
    }

    /// <summary>The index of an equivalent node in a list that no longer changes; -1 if there is none.</summary>
    public int IndexOf(SchemaNode node, IReadOnlyList<SchemaNode> nodes)
    {
        if (!_indexesByShape.TryGetValue(nodes, out ILookup<int, int>? indexes))
        {
            comparison.Count(nodes.Count);
            indexes = _indexesByShape[nodes] = Enumerable.Range(0, nodes.Count).ToLookup(index => nodes[index].Shape);
        }

        return indexes[node.Shape].FirstOrDefault(index => AreEquivalent(node, nodes[index]), -1);
    }

    /// <summary>References form cycles. So all new pairs below this one count as equivalent, until a difference is traced back.</summary>
    private void Judge(Pair root)
    {
        Dictionary<Pair, List<Pair>> users = new() { [root] = [] };
        Queue<Pair> pending = new([root]);
        Stack<Pair> different = [];
        while (pending.TryDequeue(out Pair pair))
        {
            if (!_verdicts.TryAdd(pair, true))
            {
                if (!_verdicts[pair]) different.Push(pair);
            }
            else if (!HaveSameKeywords(pair.Left, pair.Right))
            {
                different.Push(pair);
            }
            else
            {
                foreach (Pair child in pair.Left.Children.Select(own => (own.Value, pair.Right.Children[own.Key])))
                {
                    if (users.TryAdd(child, [])) pending.Enqueue(child);
                    users[child].Add(pair);
                }
            }
        }

        while (different.TryPop(out Pair pair))
        {
            _verdicts[pair] = false;
            if (users.Remove(pair, out List<Pair>? above)) above.ForEach(different.Push);
        }
    }

    private bool HaveSameKeywords(SchemaNode left, SchemaNode right)
    {
        if (left.Shape != right.Shape) return false;
        comparison.Count(1 + left.Children.Count + left.NameSteps + left.Assertions.Length / 256);
        return left.Assertions == right.Assertions
            && left.Children.Count == right.Children.Count && left.Children.Keys.All(right.Children.ContainsKey);
    }
}
