using System.Text.Json;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>Parses untrusted JSON.</summary>
public static class JsonText
{
    /// <summary>Parses an object. Afterwards, all its names and strings can be read without an exception.</summary>
    /// <exception cref="FormatException">The input is not a JSON object; the message quotes none of it.</exception>
    public static JsonElement ObjectOf(ReadOnlySpan<byte> json, bool allowsRepeatedNames = true)
    {
        try
        {
            // The parser reports invalid characters only when the string that contains them is read.
            for (Utf8JsonReader reader = new(json); reader.Read();)
            {
                if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName) _ = reader.GetString();
            }

            JsonElement read = JsonElement.Parse(json, new JsonDocumentOptions { AllowDuplicateProperties = allowsRepeatedNames });
            return read.ValueKind == JsonValueKind.Object ? read : throw new JsonException();
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException)
        {
            throw new FormatException("expected an object in JSON");
        }
    }

    /// <summary>A text from outside as part of a message: one line of bounded length.</summary>
    public static string Printable(string text)
    {
        const int LengthMax = 500;
        string line = string.Concat(text.Take(LengthMax).Select(static letter => char.IsControl(letter) ? ' ' : letter));
        return text.Length > LengthMax ? $"{line}..." : line;
    }

    /// <summary>The value of a string field, or null.</summary>
    public static string? Text(this JsonElement fields, string name) =>
        fields.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
