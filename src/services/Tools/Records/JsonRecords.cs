using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>The input of <c>produce --json</c>, which is the output of <see cref="JsonFormatter"/>.</summary>
internal static class JsonRecords
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <exception cref="ToolFailure">The line is not a record.</exception>
    public static OutgoingRecord Parse(ReadOnlyMemory<byte> line, long number, bool keepsPartition)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(line, Strict);
            JsonElement record = document.RootElement;
            Check(record, "It", "key", "value", "headers", "topic", "partition", "offset", "timestamp");
            RecordHeader[] headers = Field(record, "headers") is { } list ? [.. list.EnumerateArray().Select(Header)] : [];
            return new(Bytes(record, "key"), Bytes(record, "value"), headers, keepsPartition ? Partition(record) : null);
        }
        catch (JsonException problem)
        {
            throw new ToolFailure($"Line {number} is not one JSON object, as jq -c writes it: {problem.Message}");
        }
        catch (Exception problem) when (problem is FormatException or InvalidOperationException)
        {
            throw new ToolFailure($"Line {number} is not a record. {problem.Message}");
        }
    }

    // A missing value must not become a tombstone, and a mistyped name must not drop a key.
    private static void Check(JsonElement item, string subject, params ReadOnlySpan<string> names)
    {
        foreach (JsonProperty field in item.EnumerateObject())
        {
            if (!names.Contains(field.Name)) throw new FormatException($"{subject} has the unknown field \"{field.Name}\".");
        }

        if (!item.TryGetProperty("value", out _)) throw new FormatException($"{subject} has no \"value\". For none, write null.");
    }

    private static JsonElement? Field(JsonElement item, string name) =>
        item.TryGetProperty(name, out JsonElement field) && field.ValueKind != JsonValueKind.Null ? field : null;

    private static int Partition(JsonElement record) => Field(record, "partition")?.GetInt32()
        ?? throw new FormatException("It has no \"partition\", which --partition same needs.");

    private static RecordHeader Header(JsonElement header)
    {
        Check(header, "A header", "key", "value");
        return new(Bytes(header, "key") ?? throw new FormatException("A header has no name in \"key\"."), Bytes(header, "value"));
    }

    private static ReadOnlyMemory<byte>? Bytes(JsonElement item, string name)
    {
        if (Field(item, name) is not { } field) return null;
        if (field.ValueKind == JsonValueKind.String) return Encoding.UTF8.GetBytes(field.GetString()!);
        bool isObject = field.ValueKind == JsonValueKind.Object;
        if (isObject && field.GetPropertyCount() == 1 && Field(field, "base64") is { } encoded) return encoded.GetBytesFromBase64();
        throw new FormatException(isObject && Field(field, "schemaId") is not null
            ? $"Its {name} was decoded with a schema. To keep the bytes, run consume --json without schema.registry.url."
            : $"\"{name}\" must be a string, null or {{\"base64\":\"...\"}}. To send JSON, make it a string, as jq's tojson does.");
    }
}
