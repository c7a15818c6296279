using System.Text.Encodings.Web;
using System.Text.Json;

namespace KafkaCompatBroker.Tools;

/// <summary>JSON files as people write them, and JSON output as Apache Kafka's tools have it.</summary>
internal static class Json
{
    private static readonly JsonDocumentOptions Tolerant = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    /// <summary>Reads a file; a byte-order mark does not matter.</summary>
    /// <exception cref="ToolFailure">It is no JSON; the message says where.</exception>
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

    /// <exception cref="ToolFailure">There is no such field.</exception>
    public static JsonElement Field(this JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out JsonElement field) ? field
            : throw new ToolFailure($"No such field exists: \"{name}\" in the JSON file");

    /// <exception cref="ToolFailure">It is no array.</exception>
    public static IEnumerable<JsonElement> Items(this JsonElement element) => element.ValueKind == JsonValueKind.Array
        ? element.EnumerateArray() : throw new ToolFailure($"Expected an array in the JSON file, not {element.GetRawText()}");

    /// <exception cref="ToolFailure">It is no whole number.</exception>
    public static long Whole(this JsonElement element) => element.ValueKind == JsonValueKind.Number && element.TryGetInt64(out long number)
        ? number : throw new ToolFailure($"Expected a number in the JSON file, not {element.GetRawText()}");

    /// <exception cref="ToolFailure">It is no whole number of 32 bits.</exception>
    public static int Int(this JsonElement element) => element.Whole() is >= int.MinValue and <= int.MaxValue and var number
        ? (int)number
        : throw new ToolFailure($"{element.GetRawText()} in the JSON file is out of range");

    /// <exception cref="ToolFailure">It is no text.</exception>
    public static string Text(this JsonElement element) => element.ValueKind == JsonValueKind.String ? element.GetString()!
        : throw new ToolFailure($"Expected a text in the JSON file, not {element.GetRawText()}");

    /// <summary>A text in quotes.</summary>
    public static string Quote(string? text) => text is null ? "null" : $"\"{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(text)}\"";
}
