using System.Globalization;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>What a record has at a path.</summary>
/// <param name="Text">Null for a field that is null or missing, or that cannot be read.</param>
/// <param name="Problem">Why it cannot be read; null if it can.</param>
internal readonly record struct FieldValue(string? Text, JsonValueKind Kind = JsonValueKind.String, string? Problem = null)
{
    /// <summary>Null unless the type of the field is a guess.</summary>
    public GuessedField? Guess { get; init; }

    public static FieldValue Unreadable(string problem) => new(null, Problem: problem);
}

/// <summary>A whole key, value or header whose bytes have several meanings.</summary>
/// <param name="IsRegistryDown">A schema that the bytes seem to name may well exist.</param>
internal sealed record GuessedField(ReadableText Shown, Reading[] Readings, bool IsRegistryDown);

/// <summary>Reads fields of one record. Key and value are each decoded at most once, and no tree is built of them.</summary>
internal sealed class RecordFields(RecordDecoder decoder)
{
    private const int BytesPerStep = 16;

    private Decoded? _key;
    private Decoded? _value;

    public FieldValue Find(RecordView record, FieldPath path) => path.Source switch
    {
        "key" => Find(_key ??= new(decoder.Decode(record, isKey: true)), record.Key, path),
        "value" => Find(_value ??= new(decoder.Decode(record, isKey: false)), record.Value, path),
        "offset" => Number(record.Offset),
        "timestamp" => record.TimestampMs < 0 ? FieldValue.Unreadable("The record has no timestamp.") : Number(record.TimestampMs),
        _ => FindHeader(record, string.Join('.', path.Steps)),
    };

    private static FieldValue Number(long number) => new(number.ToString(CultureInfo.InvariantCulture), JsonValueKind.Number);

    private static FieldValue Whole(ReadableText shown) => new(shown.Text, shown.IsNumber ? JsonValueKind.Number : JsonValueKind.String);

    private FieldValue FindHeader(RecordView record, string name)
    {
        FieldValue last = default;
        foreach (RecordHeaderView header in record.Headers)
        {
            if (Encoding.UTF8.GetString(header.Key) != name) continue;
            ReadableText shown = ReadableText.Guess(header.Value);
            FieldValue found = shown.Text is null ? FieldValue.Unreadable($"The header {name} is binary.") : Whole(shown);
            last = header.HasValue ? WithGuess(found, shown, header.Value) : default;
        }

        return last;
    }

    private FieldValue WithGuess(FieldValue found, ReadableText shown, ReadOnlySpan<byte> bytes) =>
        Reading.AllOf(bytes) is [_, ..] readings ? found with { Guess = new(shown, readings, decoder.IsRegistryDown) } : found;

    // A schema in a header is no guess.
    private FieldValue Find(Decoded decoded, ReadOnlySpan<byte> bytes, FieldPath path) =>
        path.Steps.Length == 0 && decoded.Shown is { Use: not { IsInHeader: true } } shown
            ? WithGuess(Find(decoded, path), shown, bytes) : Find(decoded, path);

    private FieldValue Find(Decoded decoded, FieldPath path)
    {
        if (decoded.Shown is not { } shown) return default;
        if (shown.Text is null) return FieldValue.Unreadable(shown.Problem ?? $"The {path.Source} is binary, and names no schema.");
        if (shown.IsCut) return FieldValue.Unreadable($"The {path.Source} is too large when it is decoded.");
        try
        {
            if (decoded.Json is { } json) return Find(json, path.Steps);
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException)
        {
            // It only looks like JSON, or has a string that is no valid Unicode.
        }

        return path.Steps.Length == 0 ? Whole(shown) : FieldValue.Unreadable(shown.Problem ?? $"The {path.Source} is no JSON with fields.");
    }

    private FieldValue Find(ReadOnlySpan<byte> json, ReadOnlySpan<string> path)
    {
        decoder.Budget.Charge(json.Length / BytesPerStep);
        Utf8JsonReader reader = new(json);
        reader.Read();
        if (path.IsEmpty)
        {
            FieldValue whole = reader.TokenType switch
            {
                JsonTokenType.String or JsonTokenType.Null => new(reader.GetString()),
                JsonTokenType.Number => new(Encoding.UTF8.GetString(reader.ValueSpan), JsonValueKind.Number),
                _ => new(Encoding.UTF8.GetString(json[Skip(ref reader)]), JsonValueKind.Object),
            };

            // Throws if anything but white space follows.
            reader.Read();
            return whole;
        }

        if (reader.TokenType is not (JsonTokenType.StartArray or JsonTokenType.StartObject)) return default;
        bool isArray = reader.TokenType == JsonTokenType.StartArray;
        int wanted = int.TryParse(path[0], out int number) ? number : -1;
        Range? found = null;
        for (int index = 0; reader.Read() && reader.CurrentDepth > 0; index++)
        {
            bool isWanted = isArray ? index == wanted : reader.ValueTextEquals(path[0]);
            if (!isArray) reader.Read();
            Range value = Skip(ref reader);
            if (isWanted) found = value;
        }

        return found is { } range ? Find(json[range], path[1..]) : default;
    }

    private static Range Skip(ref Utf8JsonReader reader)
    {
        int start = (int)reader.TokenStartIndex;
        reader.Skip();
        return start..(int)reader.BytesConsumed;
    }

    private sealed record Decoded(ReadableText? Shown)
    {
        public byte[]? Json { get; } =
            Shown?.Text is { } text && text.AsSpan().TrimStart() is ['{' or '[' or '"', ..] ? Encoding.UTF8.GetBytes(text) : null;
    }
}
