using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Schemas;

/// <summary>The JSON of a key with a schema, in the parts of <see cref="SchemaUse"/>; null if it does not decode.</summary>
public delegate string? KeyDecoder(string topic, SchemaUse use, ReadOnlySpan<byte> indexes, ReadOnlySpan<byte> body);

/// <summary>
/// Decides whether a record has a key, by its content: the id of a schema does not count, because each version of a key's schema makes
/// another key of the same content. In doubt a key matches, so this alone must not decide what is erased.
/// </summary>
public sealed class KeyMatcher
{
    private static readonly SearchValues<byte> IntegerBytes = SearchValues.Create("-0123456789"u8);

    private readonly string _text;
    private readonly byte[] _utf8;
    private readonly byte[][] _wholeKeys;
    private readonly byte[][] _parts;
    private readonly byte[] _bytes;
    private readonly Guid? _uuid;
    private readonly KeyDecoder? _decode;

    // The given key as JSON. An id in it has the meaning that it has in the topic.
    private string? _topic;
    private JsonElement? _json;

    /// <param name="key">Text, or Base64. If it can be both, both keys are looked for.</param>
    /// <param name="decode">Null without a registry.</param>
    public KeyMatcher(string key, KeyDecoder? decode = null)
        : this(key, Base64.IsValid(key) ? Convert.FromBase64String(key) : [], decode)
    {
    }

    /// <param name="key">Empty if only bytes are looked for.</param>
    /// <param name="bytes">Empty if only text is looked for.</param>
    internal KeyMatcher(string key, byte[] bytes, KeyDecoder? decode)
    {
        (_text, _utf8, _bytes, _decode) = (key, Encoding.UTF8.GetBytes(key), bytes, decode);
        bool isInteger = long.TryParse(key, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number);
        byte[] int64 = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(int64, number);
        _wholeKeys = key == "" ? [] : !isInteger ? [_utf8] : number == (int)number ? [_utf8, int64, int64[sizeof(int)..]] : [_utf8, int64];

        _uuid = Guid.TryParse(key, out Guid uuid) ? uuid : null;
        if (_uuid is not null)
        {
            _wholeKeys = [uuid.ToByteArray(bigEndian: true), uuid.ToByteArray(), .. Spellings.Select(Encoding.UTF8.GetBytes)];
        }

        // A string follows its length in Protobuf, and twice its length in Avro.
        _parts = key == "" ? []
            : [[.. Varint(_utf8.Length), .. _utf8], [.. Varint(2 * _utf8.Length), .. _utf8], [(byte)'"', .. _utf8, (byte)'"']];
        MayBeBinary = isInteger || _uuid is not null || key.StartsWith('{');
    }

    /// <summary>Whether Avro or Protobuf may store the key in another form than its text: a number, a UUID or a record.</summary>
    internal bool MayBeBinary { get; }

    /// <summary>The text, and a UUID also in both cases.</summary>
    internal string[] Spellings => _uuid is { } uuid ? [_text, $"{uuid}", $"{uuid}".ToUpperInvariant()] : [_text];

    /// <summary>The bytes that stand for the key without a schema.</summary>
    internal IEnumerable<byte[]> WholeKeys => _bytes is [] ? _wholeKeys : [.. _wholeKeys, _bytes];

    /// <summary>Null if only the key's schema could tell.</summary>
    public bool? Matches(string topic, RecordView record)
    {
        if (!record.HasKey) return false;
        ReadOnlySpan<byte> header = SchemaUse.HeaderOf(record, isKey: true);
        bool? matches = Matches(topic, record.Key, header);
        bool isDecoded = false;
        foreach ((Range inner, _) in WindowKeys.In(record.Key))
        {
            matches |= Matches(topic, record.Key[inner], header);
            isDecoded |= Decodes(topic, record.Key[inner], header);
        }

        return matches is null && (isDecoded || Decodes(topic, record.Key, header)) ? false : matches;
    }

    /// <summary>Without looking into the key of a window.</summary>
    internal bool? Matches(string topic, ReadOnlySpan<byte> key, ReadOnlySpan<byte> schemaHeader)
    {
        if (_bytes is not [] && key.SequenceEqual(_bytes)) return true;
        foreach (byte[] whole in _wholeKeys)
        {
            if (key.SequenceEqual(whole)) return true;
        }

        _ = JsonIn(topic);
        ReadOnlySpan<byte> body = key;
        SchemaUse? use = SchemaUse.Of(schemaHeader, isKey: true, out ReadOnlySpan<byte> indexes, ref body);
        ReadOnlySpan<byte> content = indexes.IsEmpty ? body : (byte[])[.. indexes, .. body];
        if ((_utf8 is not [] && content.SequenceEqual(_utf8)) || (use is not null && IsOtherVersion(use.Value, content))) return true;

        foreach (Range field in ConnectKeys.ValuesInText(content))
        {
            foreach (byte[] whole in WholeKeys)
            {
                if (content[field].SequenceEqual(whole)) return true;
            }
        }

        bool hasText = false;
        foreach (byte[] part in _parts) hasText |= content.IndexOf(part) >= 0;
        if (use is not null && _decode?.Invoke(topic, use.Value, indexes, body) is { } decoded)
        {
            // The schema of another context may decode the key, and drop the field.
            return HasInAnyForm(Parse(Encoding.UTF8.GetBytes(decoded))) || (hasText && !decoded.Contains(_text, StringComparison.Ordinal));
        }

        // In JSON, the quote before a longer text can look like the length of this one.
        JsonElement? json = Parse(content);
        if (hasText && (json is null || content.IndexOf(_parts[^1]) >= 0)) return true;

        // The bytes of a binary number may happen to be digits.
        return HasInAnyForm(json) ? true
            : use is not null && MayBeBinary && json?.ValueKind is (null or JsonValueKind.Number) ? null : false;
    }

    /// <summary>The given key as JSON, if it is that or decodes to it.</summary>
    internal JsonElement? JsonIn(string topic)
    {
        if (topic != _topic) (_json, _topic) = (ParseGiven(topic), topic);
        return _json;
    }

    internal static JsonElement? Parse(ReadOnlySpan<byte> text)
    {
        // Most keys are no JSON, and an exception for each would be slow.
        if (text is not ([(byte)'{', .., (byte)'}'] or [(byte)'[', .., (byte)']'] or [(byte)'"', .., (byte)'"'])
            && (text.IsEmpty || text.ContainsAnyExcept(IntegerBytes) || text[1..].Contains((byte)'-')))
        {
            return null;
        }

        try
        {
            return Utf8.IsValid(text) ? JsonElement.Parse(text) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static byte[] Varint(int number) => number < 0x80 ? [(byte)number] : [(byte)(number | 0x80), .. Varint(number >> 7)];

    private bool Decodes(string topic, ReadOnlySpan<byte> key, ReadOnlySpan<byte> schemaHeader) =>
        SchemaUse.Of(schemaHeader, isKey: true, out ReadOnlySpan<byte> indexes, ref key) is { } use
        && _decode?.Invoke(topic, use, indexes, key) is not null;

    private bool HasInAnyForm(JsonElement? json) => Has(json) || (_text != "" && ConnectKeys.DecimalsIn(json).Contains(_text));

    private JsonElement? ParseGiven(string topic)
    {
        ReadOnlySpan<byte> body = _bytes;
        return Parse(SchemaUse.Of(frame: [], isKey: true, out _, ref body) is { } use && _decode?.Invoke(topic, use, [], body) is { } json
            ? Encoding.UTF8.GetBytes(json) : _utf8);
    }

    /// <summary>A later version of a schema may add a field to the end.</summary>
    private bool IsOtherVersion(SchemaUse use, ReadOnlySpan<byte> content)
    {
        if (_bytes is []) return false;
        ReadOnlySpan<byte> given = _bytes;
        if (SchemaUse.Of(frame: [], isKey: true, out _, ref given) is not { } givenUse)
        {
            return content.SequenceEqual(given) || (content is [0, .. var rest] && rest.SequenceEqual(given));
        }

        bool isExtended = givenUse.Id != use.Id && Math.Min(given.Length, content.Length) > 1
            && (content.StartsWith(given) || given.StartsWith(content));
        return isExtended || content.SequenceEqual(given);
    }

    /// <summary>Any field counts, as it does without a registry. Of a given record, the fields that both versions have.</summary>
    private bool Has(JsonElement? found, bool isField = false)
    {
        try
        {
            return found is { } json && (IsGiven(json, isField) || json.ValueKind switch
            {
                JsonValueKind.Object => json.EnumerateObject().Any(member => Has(member.Value, isField: true)),
                JsonValueKind.Array => json.EnumerateArray().Any(item => Has(item, isField: true)),
                JsonValueKind.String => _text != "" && Array.Exists(Spellings, json.ValueEquals),
                _ => json.GetRawText() == _text,
            });
        }
        catch (InvalidOperationException)
        {
            // Half a surrogate pair is equal to no text.
            return false;
        }
    }

    // A given record of one field is no wrapper around the value of any field.
    private bool IsGiven(JsonElement json, bool isField) =>
        _json is { } given && (!isField || given.ValueKind == json.ValueKind) && KeyJson.AreAlike(given, json);
}
