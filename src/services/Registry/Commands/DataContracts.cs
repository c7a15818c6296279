using System.Text.Json.Nodes;
using KafkaCompatBroker.Registry.State;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>Combines the metadata or the rule set of a schema with the defaults and overrides of its subject's config.</summary>
internal static class DataContracts
{
    /// <summary>Returns canonical JSON, or null if nothing is set.</summary>
    public static string? Merge(JsonNode? defaults, string? own, JsonNode? overrides) =>
        JsonText.Canonical(Merge(Merge(defaults, JsonText.ObjectOf(own)), overrides))?.Text();

    // Objects are merged by property. Lists are joined, and a later rule replaces an earlier one with the same name.
    private static JsonNode? Merge(JsonNode? weaker, JsonNode? stronger)
    {
        if (weaker is JsonObject weakerProperties && stronger is JsonObject strongerProperties)
        {
            IEnumerable<string> names = weakerProperties.Concat(strongerProperties).Select(static property => property.Key).Distinct();
            return new JsonObject(names.Select(name => KeyValuePair.Create(name, Merge(weaker[name], stronger[name]))));
        }

        if (weaker is not JsonArray weakerItems || stronger is not JsonArray strongerItems) return (stronger ?? weaker)?.DeepClone();
        return weakerItems.ExceptBy(strongerItems.Select(IdentityOf), IdentityOf).Concat(strongerItems)
            .ToJson(static item => item?.DeepClone());
    }

    private static string? IdentityOf(JsonNode? item) => ((item as JsonObject)?["name"] ?? item)?.Text();
}
