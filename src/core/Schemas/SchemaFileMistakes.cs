using System.Text.Json;

namespace KafkaCompatBroker.Schemas;

/// <summary>Finds a file that is valid as a schema, but was not meant as one.</summary>
public static class SchemaFileMistakes
{
    // A JSON Schema with a misspelled $schema has one of these.
    private static readonly string[] Keywords =
        ["type", "properties", "items", "enum", "const", "allOf", "anyOf", "oneOf", "$ref", "$defs", "definitions", "$schema"];

    /// <summary>A sentence about the file; null if it has no such mistake. JSON Schema would ignore all of a request's body.</summary>
    public static string? Find(string file, string text)
    {
        try
        {
            JsonElement json = JsonElement.Parse(text, new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
            bool isBody = json.ValueKind == JsonValueKind.Object && json.TryGetProperty("schema", out _)
                && !Array.Exists(Keywords, keyword => json.TryGetProperty(keyword, out _));
            return !isBody ? null : $"{file} is not a schema, but the body of a request or response of the registry's REST API. Save its "
                + "\"schema\" as a .avsc, .proto or .json file, for example with jq -r .schema.";
        }
        catch (JsonException)
        {
            // It is Protobuf, or the parser of its format reports the error.
            return null;
        }
    }
}
