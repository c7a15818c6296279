using System.Text.Json.Nodes;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>The checks of a new schema that are off unless they are switched on, as in Confluent's registry.</summary>
internal static class FieldValidation
{
    private const string ReservedProperty = "confluent:reserved";

    /// <summary>Returns a message for each field whose name the metadata reserves.</summary>
    /// <exception cref="InvalidSchemaException">A default or a name is not allowed.</exception>
    public static List<string> FindProblems(Catalog catalog, Candidate candidate, JsonObject config)
    {
        if (catalog.Settings.ValidatesDefaults && candidate.Parsed.InvalidDefault is { } problem) throw new InvalidSchemaException(problem);
        bool isOn = config[ConfigCommands.ValidateFieldsProperty] is { } set ? set.ToString() == "true" : catalog.Settings.ValidatesFields;
        if (!isOn) return [];
        if (candidate.Parsed.DollarProperty is { } name)
        {
            throw new InvalidSchemaException($"The property '{name}' begins with $$. Rename it, or set validateFields to false.");
        }

        string[] reserved = candidate.Content.ReadMetadataProperties(catalog.Budget)[ReservedProperty]?.ToString()
            .Split(',', StringSplitOptions.TrimEntries) ?? [];
        return [.. candidate.Parsed.FieldNames.Intersect(reserved).Take(SchemaLimits.Incompatibilities).Select(Describe)];
    }

    private static string Describe(string field) => new Incompatibility(
        "RESERVED_FIELD_USED", "", $"The field '{field}' is listed in the metadata property {ReservedProperty}", "Rename it").ToString();
}
