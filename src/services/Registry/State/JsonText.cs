using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Registry.State;

/// <summary>Reads and writes the JSON of requests, responses and records.</summary>
internal static class JsonText
{
    // Escapes as little as Jackson does, because compaction compares the bytes of keys.
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    // Metadata and rules are much shallower. The limit leaves room for the levels that responses add.
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false, MaxDepth = 32 };

    public static string Text(this JsonNode node) => node.ToJsonString(Plain);

    public static Utf8JsonWriter WriterTo(IBufferWriter<byte> buffer) => new(buffer, new() { Encoder = Plain.Encoder });

    public static byte[] Bytes(this JsonNode node) => Encoding.UTF8.GetBytes(node.Text());

    /// <summary>Throws an exception for which <see cref="IsMalformed"/> holds; so does reading a property as the wrong type.</summary>
    public static JsonObject ParseObject(ReadOnlySpan<byte> json) =>
        JsonNode.Parse(json, documentOptions: Strict) as JsonObject ?? throw new FormatException("Expected a JSON object.");

    /// <summary>Parses a text that <see cref="Text"/> has produced from an object.</summary>
    public static JsonObject ObjectOf(string? json) => json is null ? [] : JsonNode.Parse(json)!.AsObject();

    public static bool IsMalformed(Exception cause) => cause is JsonException or FormatException or InvalidOperationException;

    public static JsonArray ToJson<T>(this IEnumerable<T> items, Func<T, JsonNode?> write) => new([.. items.Select(write)]);

    /// <summary>Sorts properties and omits those without content, so that clients which spell defaults differently agree.</summary>
    public static JsonNode? Canonical(JsonNode? node) => node switch
    {
        JsonObject properties => new JsonObject(
            from property in properties
            let value = Canonical(property.Value)
            where value is not null && (property.Key, value.GetValueKind()) != ("disabled", JsonValueKind.False)
            select KeyValuePair.Create(property.Key, (JsonNode?)value)) is { Count: > 0 } kept ? Sorted(kept) : null,
        JsonArray items => items.Count == 0 ? null : items.ToJson(Canonical),
        _ => node?.DeepClone(),
    };

    private static JsonObject Sorted(JsonObject properties)
    {
        KeyValuePair<string, JsonNode?>[] sorted = [.. properties.OrderBy(static property => property.Key, StringComparer.Ordinal)];
        properties.Clear();
        return new(sorted);
    }
}
