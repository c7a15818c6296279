using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>
/// A part of the values that a writer can produce: those of one type that satisfy all of some nodes, perhaps with one branch chosen in each
/// anyOf and oneOf. Keywords that are ignored here only make the part larger than it is, which keeps a comparison safe.
/// </summary>
/// <param name="Nodes">The nodes, with their allOf and $ref expanded.</param>
/// <param name="Type">A single type.</param>
internal sealed record WrittenValues(IReadOnlyList<SchemaNode> Nodes, JsonTypes Type)
{
    private static readonly JsonTree[] Literals = [.. JsonTree.ParsePayload("[null,true,false]").Items];

    /// <summary>The values, if there are few enough to be listed. Some may have another type.</summary>
    public IReadOnlyCollection<JsonTree>? Listed => Type is JsonTypes.Null or JsonTypes.Boolean
        ? Literals : Nodes.FirstOrDefault(static node => node.Values is not null)?.Values!.Values;

    /// <summary>Splits the values that satisfy all the schemas by their type. Without any schema these are all values.</summary>
    public static List<WrittenValues> ByType(IEnumerable<SchemaNode> schemas, Comparison comparison) =>
        PartsOf(Expand([], schemas, comparison));

    /// <summary>Splits them by their branches too. There can be very many parts, so each is made when it is needed.</summary>
    public static IEnumerable<WrittenValues> Split(IEnumerable<SchemaNode> schemas, Comparison comparison)
    {
        Stack<(List<SchemaNode> Known, IEnumerable<SchemaNode> Added, int Start)> pending = new([([], schemas, 0)]);
        while (pending.TryPop(out (List<SchemaNode> Known, IEnumerable<SchemaNode> Added, int Start) next))
        {
            List<SchemaNode> nodes = Expand(next.Known, next.Added, comparison);
            List<WrittenValues> parts = PartsOf(nodes);
            int choice = nodes.FindIndex(next.Start, static node => node.IsChoice);
            if (choice < 0 || parts.Count == 0)
            {
                foreach (WrittenValues part in parts) yield return part;
                continue;
            }

            comparison.Count(nodes[choice].Children.Count);
            foreach (SchemaNode branch in nodes[choice].AnyOf.Concat(nodes[choice].OneOf).Reverse())
            {
                pending.Push((nodes, [branch], choice + 1));
            }
        }
    }

    public bool Declares(string name) => Nodes.Any(node => node.Properties.ContainsKey(name));

    public bool Requires(string name) => Nodes.Any(node => node.Required.Contains(name));

    public List<SchemaNode> SchemasOf(string name, Action<int> count) => [.. Nodes.SelectMany(node => node.SchemasOf(name, count))];

    public List<SchemaNode> SchemasOf(int index) => [.. Nodes.Select(node => node.SchemaOf(index)).OfType<SchemaNode>()];

    public long Least(string keyword) => Nodes.Select(node => node.Counts.GetValueOrDefault(keyword)).Append(0).Max();

    public long Most(string keyword) =>
        Nodes.Select(node => node.Counts.GetValueOrDefault(keyword, long.MaxValue)).Append(long.MaxValue).Min();

    private static List<SchemaNode> Expand(List<SchemaNode> known, IEnumerable<SchemaNode> added, Comparison comparison)
    {
        List<SchemaNode> nodes = [.. known];
        HashSet<SchemaNode> seen = [.. known];
        nodes.AddRange(added.Where(seen.Add));
        for (int index = known.Count; index < nodes.Count; index++)
        {
            comparison.Count(nodes[index].AllOf.Count);
            nodes.AddRange(nodes[index].AllOf.Where(seen.Add));
        }

        comparison.Count(1 + nodes.Count);
        return nodes;
    }

    private static List<WrittenValues> PartsOf(List<SchemaNode> nodes)
    {
        JsonTypes types = nodes.Aggregate(JsonTypes.All, static (common, node) => common & node.Types);
        return [.. SchemaNode.Each(types).Select(type => new WrittenValues(nodes, type))];
    }
}
