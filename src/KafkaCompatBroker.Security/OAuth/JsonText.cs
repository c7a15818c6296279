using System.Text.Json;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>JSON that comes from strangers.</summary>
public static class JsonText
{
    /// <summary>Reads an object, all of whose names and texts can then be looked at without an exception.</summary>
    /// <exception cref="FormatException">It is none; the message repeats nothing of it.</exception>
    public static JsonElement ObjectOf(ReadOnlySpan<byte> json, bool allowsRepeatedNames = true)
    {
        try
        {
            // The parser leaves broken characters to whoever reads the text that has them.
            for (Utf8JsonReader reader = new(json); reader.Read();)
                if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName) _ = reader.GetString();
            JsonElement read = JsonElement.Parse(json, new JsonDocumentOptions { AllowDuplicateProperties = allowsRepeatedNames });
            return read.ValueKind == JsonValueKind.Object ? read : throw new JsonException();
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException)
        {
            throw new FormatException("expected an object in JSON");
        }
    }

    /// <summary>A field that is a text, or null.</summary>
    public static string? Text(this JsonElement fields, string name) =>
        fields.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
