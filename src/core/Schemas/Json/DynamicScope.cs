using System.Collections.Immutable;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>For each name of a dynamic anchor, the outermost schema that has it on the way from the root.</summary>
internal sealed class DynamicScope(SchemaDocuments documents, WorkBudget budget)
{
    /// <summary>Resources that reference each other can be entered in any order, and each order repeats their nodes.</summary>
    private const int RepeatedStepsMax = 200_000;

    private readonly Dictionary<JsonTree, DynamicScope> _entered = [];
    private DynamicScope? _first;
    private int _repeatedSteps;

    private ImmutableDictionary<string, (JsonTree, SchemaResource)> Anchors { get; init; } = [];

    public (JsonTree Schema, SchemaResource Resource)? Find(string anchor) =>
        Anchors.TryGetValue(anchor, out (JsonTree, SchemaResource) found) ? found : null;

    /// <summary>This scope itself, unless the resource has an anchor with a new name.</summary>
    public DynamicScope Enter(SchemaResource resource)
    {
        if (documents.DynamicAnchorsOf(resource) is not [_, ..] anchors) return this;
        if (_entered.TryGetValue(resource.Root, out DynamicScope? known)) return known;
        budget.Charge(anchors.Count);
        ImmutableDictionary<string, (JsonTree, SchemaResource)> all = Anchors;
        foreach ((string name, JsonTree schema) in anchors) all = all.ContainsKey(name) ? all : all.Add(name, (schema, resource));
        DynamicScope scope = all == Anchors ? this : new(documents, budget) { Anchors = all, _first = _first ?? this };
        scope.Count(anchors.Count);
        return _entered[resource.Root] = scope;
    }

    /// <summary>Counts work in this scope against a limit for all scopes with anchors.</summary>
    public void Count(int steps)
    {
        if (_first is null || (_first._repeatedSteps += steps) <= RepeatedStepsMax) return;
        throw new InvalidSchemaException("The schema is too large for the combinations of its dynamic anchors. Use fewer of them.");
    }
}
