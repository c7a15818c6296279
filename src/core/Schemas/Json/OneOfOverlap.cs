namespace KafkaCompatBroker.Schemas.Json;

/// <summary>
/// Whether a written value may match a second branch of a reader's oneOf, which makes it invalid. As in Confluent's registry, a branch
/// that was added to a oneOf does not count.
/// </summary>
/// <param name="comparison">Counts the steps.</param>
/// <param name="overlap">Of the same comparison.</param>
/// <param name="equivalence">Of the same comparison.</param>
/// <param name="accepts">Whether a reader's node accepts all values of a writer's.</param>
internal sealed class OneOfOverlap(
    Comparison comparison, ValueOverlap overlap, NodeEquivalence equivalence, Func<SchemaNode, SchemaNode, bool> accepts)
{
    // No key of a JSON value is empty.
    private const string AnyValue = "";

    private readonly Dictionary<(List<SchemaNode> Branches, List<SchemaNode> Written), List<SchemaNode>?> _changed = [];
    private readonly Dictionary<(List<SchemaNode> Branches, string Property), ILookup<string, SchemaNode>> _byConstant = [];

    public bool MayMatchAnother(List<SchemaNode> branches, SchemaNode match, WrittenValues written, bool isLenient)
    {
        List<(List<SchemaNode> Branches, int Taken)> choices =
        [
            .. from choice in written.Nodes
               where choice.OneOf.Count > 0
               let taken = written.Nodes.Max(node => equivalence.IndexOf(node, choice.OneOf))
               where taken >= 0
               select (choice.OneOf, taken),
        ];
        List<SchemaNode> suspects = choices.Select(choice => ChangedBranches(branches, choice.Branches))
            .FirstOrDefault(static changed => changed is not null) ?? branches;
        return WithSameConstant(suspects, written)
            .Exists(other => other != match && !IsExcluded(other) && !overlap.IsDisjointInAllBranches(other, written, isLenient));

        // The value matched only one branch of each oneOf of the writer.
        bool IsExcluded(SchemaNode branch) =>
            choices.Exists(choice => equivalence.IndexOf(branch, choice.Branches) is >= 0 and var index && index != choice.Taken);
    }

    /// <summary>
    /// The branches that are wider forms of the writer's; the rest are unchanged or added. Null if some branch of the writer has no
    /// successor of its own, so that the two are not versions of one oneOf.
    /// </summary>
    private List<SchemaNode>? ChangedBranches(List<SchemaNode> branches, List<SchemaNode> written)
    {
        if (_changed.TryGetValue((branches, written), out List<SchemaNode>? known)) return known;
        comparison.Count(branches.Count + written.Count);
        List<SchemaNode> unclaimed = branches.FindAll(branch => equivalence.IndexOf(branch, written) < 0);
        List<SchemaNode> changed = [];
        foreach (SchemaNode old in written.Where(branch => equivalence.IndexOf(branch, branches) < 0))
        {
            int index = unclaimed.FindIndex(branch => accepts(branch, old));
            if (index < 0) return _changed[(branches, written)] = null;
            changed.Add(unclaimed[index]);
            unclaimed.RemoveAt(index);
        }

        return _changed[(branches, written)] = changed;
    }

    /// <summary>Leaves out the branches that a required constant excludes, so that event types are not compared pair by pair.</summary>
    private List<SchemaNode> WithSameConstant(List<SchemaNode> branches, WrittenValues written)
    {
        List<SchemaNode> fewest = branches;
        foreach (string name in written.Type == JsonTypes.Object ? written.Nodes.SelectMany(static node => node.Required) : [])
        {
            if (fewest.Count <= 1 || ConstantsOf(written, name) is not { } constants) continue;
            if (!_byConstant.TryGetValue((branches, name), out ILookup<string, SchemaNode>? index))
            {
                index = _byConstant[(branches, name)] = (
                    from branch in branches
                    from values in WrittenValues.ByType([branch], comparison)
                    where values.Type == JsonTypes.Object
                    from constant in ConstantsOf(values, name) ?? [AnyValue]
                    select (constant, branch)).ToLookup(static entry => entry.constant, static entry => entry.branch);
            }

            List<IEnumerable<SchemaNode>> groups = [.. constants.Append(AnyValue).Select(constant => index[constant])];
            if (groups.Sum(static group => group.Count()) < fewest.Count) fewest = [.. groups.SelectMany(static group => group)];
        }

        comparison.Count(fewest.Count);
        return fewest;
    }

    /// <summary>The keys of the values that a property is limited to; null if they are not listed.</summary>
    private List<string>? ConstantsOf(WrittenValues values, string name)
    {
        comparison.Count(values.Nodes.Count * (1 + name.Length / 64));
        List<WrittenValues> parts = WrittenValues.ByType(values.SchemasOf(name, steps => comparison.Count(steps)), comparison);
        if (parts.FirstOrDefault()?.Nodes.FirstOrDefault(static node => node.Values is not null) is not { Values: { } listed }) return null;
        comparison.Count(listed.Count);
        return [.. listed.Keys];
    }
}
