using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>
/// A part of the values that a writer can produce: those of one type that satisfy all of some nodes, with one branch chosen in each anyOf
/// and oneOf. Keywords that are ignored here only make the part larger than it is, which keeps a comparison safe.
/// </summary>
/// <param name="Nodes">The nodes, with their allOf and $ref expanded.</param>
/// <param name="Excluded">The branches of a oneOf that were not chosen. The values satisfy none of them.</param>
/// <param name="Type">A single type.</param>
internal sealed record WrittenValues(IReadOnlyList<SchemaNode> Nodes, IReadOnlyList<SchemaNode> Excluded, JsonTypes Type)
{
    private static readonly JsonTree[] Literals = [.. JsonTree.ParsePayload("[null,true,false]").Items];

    /// <summary>The values, if there are few enough to be listed.</summary>
    public IEnumerable<JsonTree>? Listed =>
        (Type is JsonTypes.Null or JsonTypes.Boolean
            ? Literals : Nodes.FirstOrDefault(node => node.Values is not null)?.Values!.Values.AsEnumerable())
        ?.Where(value => SchemaNode.TypeOf(value) == Type);

    /// <summary>Splits the values that satisfy all the schemas. Without any schema these are all values.</summary>
    public static List<WrittenValues> Split(IEnumerable<SchemaNode> schemas, Comparison comparison)
    {
        List<WrittenValues> parts = [];
        Choose([], [], schemas, choice: 0);
        return parts;

        void Choose(List<SchemaNode> known, List<SchemaNode> excluded, IEnumerable<SchemaNode> added, int choice)
        {
            List<SchemaNode> nodes = [.. known];
            HashSet<SchemaNode> seen = [.. known];
            nodes.AddRange(added.Where(seen.Add));
            for (int index = known.Count; index < nodes.Count; index++) nodes.AddRange(nodes[index].AllOf.Where(seen.Add));
            comparison.Count(1 + nodes.Count + excluded.Count / 8, choice);
            JsonTypes types = nodes.Aggregate(JsonTypes.All, static (common, node) => common & node.Types);
            List<SchemaNode>? branches = nodes.SelectMany(static node => (List<SchemaNode>[])[node.AnyOf, node.OneOf])
                .Where(static list => list.Count > 0).ElementAtOrDefault(choice);
            if (branches is null || types == JsonTypes.None)
            {
                parts.AddRange(SchemaNode.Each(types).Select(type => new WrittenValues(nodes, excluded, type)));
                return;
            }

            bool isExclusive = nodes.Exists(node => node.OneOf == branches);
            foreach (SchemaNode branch in branches)
            {
                Choose(nodes, isExclusive ? [.. excluded, .. branches.Where(other => other != branch)] : excluded, [branch], choice + 1);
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
}
