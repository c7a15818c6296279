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
    public static FieldValue Unreadable(string problem) => new(null, Problem: problem);
}

/// <summary>Reads fields of one record. Key and value are each decoded at most once, and no tree is built of them.</summary>
internal sealed class RecordFields(RecordDecoder decoder)
{
    private const int BytesPerStep = 16;

    private Decoded? _key;
    private Decoded? _value;

    public FieldValue Find(RecordView record, FieldPath path) => path.Source switch
    {
        "key" => Find(_key ??= new(decoder.Decode(record, isKey: true)), path),
        "value" => Find(_value ??= new(decoder.Decode(record, isKey: false)), path),
        "offset" => Number(record.Offset),
        "timestamp" => record.TimestampMs < 0 ? FieldValue.Unreadable("The record has no timestamp.") : Number(record.TimestampMs),
        _ => FindHeader(record, string.Join('.', path.Steps)),
    };

    private static FieldValue Number(long number) => new(number.ToString(CultureInfo.InvariantCulture), JsonValueKind.Number);

    private static FieldValue Whole(ReadableText shown) => new(shown.Text, shown.IsNumber ? JsonValueKind.Number : JsonValueKind.String);

    private static FieldValue FindHeader(RecordView record, string name)
    {
        ReadableText? last = null;
        foreach (RecordHeaderView header in record.Headers)
        {
            if (Encoding.UTF8.GetString(header.Key) == name) last = header.HasValue ? ReadableText.Guess(header.Value) : null;
        }

        return last is null ? default : last.Text is null ? FieldValue.Unreadable($"The header {name} is binary.") : Whole(last);
    }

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
