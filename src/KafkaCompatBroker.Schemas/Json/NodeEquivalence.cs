namespace KafkaCompatBroker.Schemas.Json;

internal static class NodeEquivalence
{
    /// <summary>Whether two schemas differ only in annotations, also in what their references name.</summary>
    public static bool AreEquivalent(SchemaNode? first, SchemaNode? second, Comparison comparison)
    {
        if (first is null || second is null) return first == second;
        HashSet<(SchemaNode, SchemaNode)> seen = [(first, second)];
        Queue<(SchemaNode Left, SchemaNode Right)> pending = new(seen);
        while (pending.TryDequeue(out (SchemaNode Left, SchemaNode Right) pair))
        {
            comparison.Count(1 + pair.Left.Children.Count + pair.Left.Assertions.Length / 256);
            if (pair.Left.Assertions != pair.Right.Assertions || pair.Left.Children.Count != pair.Right.Children.Count) return false;
            foreach ((string place, SchemaNode child) in pair.Left.Children)
            {
                if (pair.Right[place] is not { } other) return false;
                if (seen.Add((child, other))) pending.Enqueue((child, other));
            }
        }

        return true;
    }
}
