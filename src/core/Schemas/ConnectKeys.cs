using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;

namespace KafkaCompatBroker.Schemas;

/// <summary>Reads the forms in which the converters of Kafka Connect write the fields of a key.</summary>
internal static class ConnectKeys
{
    // Nothing is escaped in a Struct, so a value may end at any of the next separators.
    private const int SeparatorsInValueMax = 4;
    private const int ValueBytesMax = 1024;

    // The 38 digits of an Oracle NUMBER need 16 bytes, which are 24 characters of Base64.
    private const int DecimalCharsMax = 24;
    private const int ScaleMax = 38;

    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("-.0123456789"u8);

    /// <summary>What may be a value in the text of StringConverter: a field of <c>Struct{id=17,region=eu}</c>, or 17 in 17.00.</summary>
    public static Range[] ValuesInText(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> unquoted = key.Trim((byte)'"');
        if (!unquoted.StartsWith("Struct{"u8) || unquoted[^1] != '}')
        {
            return LengthWithoutZeros(key) is > 0 and var number && number < key.Length ? [Range.EndAt(number)] : [];
        }

        List<Range> values = [];
        for (int start = 1; start < key.Length; start++)
        {
            if (key[start - 1] != '=') continue;
            ReadOnlySpan<byte> rest = key[start..Math.Min(key.Length, start + ValueBytesMax + 1)];
            for (int length = 0, count = 0; count <= SeparatorsInValueMax && rest[length..].IndexOfAny(",}"u8) is >= 0 and var at; count++)
            {
                length += at;
                values.Add(start..(start + length));
                if (LengthWithoutZeros(rest[..length]) is var shorter && shorter < length) values.Add(start..(start + shorter));
                length++;
            }
        }

        return [.. values];
    }

    /// <summary>The numbers that a value of a key, or any of its fields, may stand for as a decimal, without trailing zeros.</summary>
    public static IEnumerable<string> DecimalsIn(JsonElement? found) =>
        found is { } json ? DecimalsIn(json, [.. ScalesIn(json).Append(0).Distinct()]) : [];

    // JsonConverter writes a decimal as Base64, and its scale only into the parameters of the schema, if the key has one.
    private static IEnumerable<int> ScalesIn(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object when json.TryGetProperty("scale", out JsonElement scale) && scale.ValueKind == JsonValueKind.String
            && int.TryParse(KeyJson.TextOf(scale), CultureInfo.InvariantCulture, out int digits) && digits is >= -ScaleMax and <= ScaleMax
            => [digits],
        JsonValueKind.Object => json.EnumerateObject().SelectMany(static member => ScalesIn(member.Value)),
        JsonValueKind.Array => json.EnumerateArray().SelectMany(ScalesIn),
        _ => [],
    };

    private static IEnumerable<string> DecimalsIn(JsonElement json, int[] scales) => json.ValueKind switch
    {
        // Debezium's VariableScaleDecimal. Avro shows its bytes as Latin-1, and JsonConverter writes Base64.
        JsonValueKind.Object when json.TryGetProperty("scale", out JsonElement scale) && scale.ValueKind == JsonValueKind.Number
            && scale.TryGetInt32(out int digits) && digits is >= -ScaleMax and <= ScaleMax
            && json.TryGetProperty("value", out JsonElement value) && KeyJson.TextOf(value) is { Length: > 0 and <= DecimalCharsMax } text
            => [Print(Encoding.Latin1.GetBytes(text), digits), .. OfBase64(text, digits)],
        JsonValueKind.Object => json.EnumerateObject().SelectMany(member => DecimalsIn(member.Value, scales)),
        JsonValueKind.Array => json.EnumerateArray().SelectMany(item => DecimalsIn(item, scales)),
        JsonValueKind.Number when json.GetRawText().AsSpan().ContainsAny('e', 'E') && json.TryGetDecimal(out decimal number) =>
            [WithoutZeros(number.ToString(CultureInfo.InvariantCulture))],
        JsonValueKind.Number => [WithoutZeros(json.GetRawText())],
        JsonValueKind.String =>
            [WithoutZeros(KeyJson.TextOf(json)), .. scales.SelectMany(each => OfBase64(KeyJson.TextOf(json), each))],
        _ => [],
    };

    private static string[] OfBase64(string text, int scale) =>
        text.Length <= DecimalCharsMax && Base64.IsValid(text, out int bytes) && bytes > 0
            ? [Print(Convert.FromBase64String(text), scale)] : [];

    private static string Print(byte[] unscaled, int scale)
    {
        BigInteger number = new BigInteger(unscaled, isBigEndian: true) * BigInteger.Pow(10, Math.Max(0, -scale));
        string digits = BigInteger.Abs(number).ToString(CultureInfo.InvariantCulture).PadLeft(Math.Max(0, scale) + 1, '0');
        return (number.Sign < 0 ? "-" : "") + (scale <= 0 ? digits : WithoutZeros(digits.Insert(digits.Length - scale, ".")));
    }

    private static string WithoutZeros(string text) =>
        Encoding.UTF8.GetBytes(text) is var utf8 && LengthWithoutZeros(utf8) is var length && length < utf8.Length ? text[..length] : text;

    /// <summary>2 for 17.00, and the whole length of what is no number with a fraction.</summary>
    private static int LengthWithoutZeros(ReadOnlySpan<byte> text) =>
        text.Count((byte)'.') == 1 && !text.ContainsAnyExcept(NumberBytes)
            ? text.TrimEnd((byte)'0').TrimEnd((byte)'.').Length : text.Length;
}
