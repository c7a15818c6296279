using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>What the types and the listed values of schemas say about the values that they share.</summary>
internal sealed class ValueOverlap(Comparison comparison)
{
    private readonly JsonValidator _validator = new(comparison.Count);
    private readonly Dictionary<(SchemaNode, JsonTree), bool> _validity = [];

    private delegate IEnumerable<WrittenValues> Splitter(IEnumerable<SchemaNode> schemas, Comparison comparison);

    public bool Accepts(SchemaNode node, JsonTree value)
    {
        Count(1);
        if (_validity.TryGetValue((node, value), out bool isValid)) return isValid;
        return _validity[(node, value)] = _validator.FindProblem(node, value) is null;
    }

    /// <summary>Null if there are too many values to be listed.</summary>
    public List<JsonTree>? ListedValues(WrittenValues written)
    {
        if (written.Listed is not { } values) return null;
        Count(values.Count);
        return [.. values.Where(value => SchemaNode.TypeOf(value) == written.Type && written.Nodes.All(node => Accepts(node, value)))];
    }

    /// <summary>Whether no written value can match a branch: by its type, its constants, or a property that one side requires.</summary>
    public bool IsDisjoint(SchemaNode branch, WrittenValues written, bool isLenient) =>
        IsDisjoint(branch, written, isLenient, WrittenValues.ByType);

    /// <summary>The same, but it also looks into the choices of the branch and of its properties, which can take long.</summary>
    public bool IsDisjointInAllBranches(SchemaNode branch, WrittenValues written, bool isLenient) =>
        IsDisjoint(branch, written, isLenient) || IsDisjoint(branch, written, isLenient, WrittenValues.Split);

    private void Count(int steps) => comparison.Count(steps);

    private bool IsDisjoint(SchemaNode branch, WrittenValues written, bool isLenient, Splitter split) =>
        split([branch], comparison).All(other => AreDisjoint(written, other)
            || (written.Type == JsonTypes.Object && written.Nodes.Concat(other.Nodes).SelectMany(static node => node.Required)
                .Any(name => IsDisjointIn(name, written, other, isLenient, split))));

    private bool IsDisjointIn(string name, WrittenValues written, WrittenValues other, bool isLenient, Splitter split)
    {
        Count((written.Nodes.Count + other.Nodes.Count) * (1 + name.Length / 64));
        List<SchemaNode> writers = written.SchemasOf(name, Count);
        if (isLenient && writers.Count == 0 && !written.Requires(name)) return true;
        IEnumerable<WrittenValues> others = split(other.SchemasOf(name, Count), comparison);
        return split(writers, comparison).All(left => others.All(right => AreDisjoint(left, right)));
    }

    private bool AreDisjoint(WrittenValues left, WrittenValues right)
    {
        Count(1);
        return left.Type != right.Type || Avoids(left, right) || Avoids(right, left);

        bool Avoids(WrittenValues listed, WrittenValues other) =>
            ListedValues(listed)?.TrueForAll(value => other.Nodes.Any(node => !Accepts(node, value))) == true;
    }
}
