using System.Text.Encodings.Web;
using System.Text.Json;

namespace KafkaCompatBroker.Tools;

/// <summary>JSON files as people write them, and JSON output as Apache Kafka's tools have it.</summary>
internal static class Json
{
    private static readonly JsonDocumentOptions Tolerant = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    /// <summary>Reads a file; a byte-order mark does not matter.</summary>
    /// <exception cref="ToolFailure">The file is not valid JSON; the message gives the position.</exception>
    public static JsonElement ReadFile(string file)
    {
        string text = InputFile.ReadText(file);
        try
        {
            using JsonDocument document = JsonDocument.Parse(text, Tolerant);
            return document.RootElement.Clone();
        }
        catch (JsonException problem)
        {
            throw new ToolFailure(
                $"The input string is not a valid JSON ({file}, line {problem.LineNumber + 1}, column {problem.BytePositionInLine + 1})");
        }
    }

    /// <summary>Returns the items of the named list in a version 1 file; null when the file has no such list.</summary>
    /// <exception cref="ToolFailure">The file does not have that format.</exception>
    public static IEnumerable<JsonElement>? ReadList(string file, string name)
    {
        JsonElement root = ReadFile(file);
        if (root.ValueKind != JsonValueKind.Object) throw new ToolFailure($"Expected JSON object, received {root.GetRawText()}");
        if (root.TryGetProperty("version", out JsonElement version) && version.Int() != 1)
        {
            throw new ToolFailure($"Not supported version field value {version.Int()}");
        }

        return root.TryGetProperty(name, out JsonElement list) ? list.Items() : null;
    }

    /// <exception cref="ToolFailure">There is no such field.</exception>
    public static JsonElement Field(this JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out JsonElement field) ? field
            : throw new ToolFailure($"No such field exists: `{name}`");

    /// <exception cref="ToolFailure">The element is not an array.</exception>
    public static IEnumerable<JsonElement> Items(this JsonElement element) => element.ValueKind == JsonValueKind.Array
        ? element.EnumerateArray() : throw new ToolFailure($"Expected JSON array, received {element.GetRawText()}");

    /// <exception cref="ToolFailure">The element is not an integer.</exception>
    public static long Whole(this JsonElement element) => element.ValueKind == JsonValueKind.Number && element.TryGetInt64(out long number)
        ? number : throw new ToolFailure($"Expected `Long` value, received {element.GetRawText()}");

    /// <exception cref="ToolFailure">The element is not a 32-bit integer.</exception>
    public static int Int(this JsonElement element) => element.ValueKind == JsonValueKind.Number && element.TryGetInt32(out int number)
        ? number : throw new ToolFailure($"Expected `Integer` value, received {element.GetRawText()}");

    /// <exception cref="ToolFailure">The element is not a string.</exception>
    public static string Text(this JsonElement element) => element.ValueKind == JsonValueKind.String ? element.GetString()!
        : throw new ToolFailure($"Expected `String` value, received {element.GetRawText()}");

    /// <summary>A text in quotes.</summary>
    public static string Quote(string? text) => text is null ? "null" : $"\"{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(text)}\"";
}
