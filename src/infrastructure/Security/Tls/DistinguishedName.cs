using System.Formats.Asn1;
using System.Text;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>Formats a certificate's subject as Java does (RFC 2253), because ACLs and mapping rules use that form.</summary>
public static class DistinguishedName
{
    private const string Escaped = ",=+<>#;\"\\";

    private static string? KeywordOf(string oid) => oid switch
    {
        "2.5.4.3" => "CN",
        "2.5.4.6" => "C",
        "2.5.4.7" => "L",
        "2.5.4.8" => "ST",
        "2.5.4.9" => "STREET",
        "2.5.4.10" => "O",
        "2.5.4.11" => "OU",
        "0.9.2342.19200300.100.1.25" => "DC",
        "0.9.2342.19200300.100.1.1" => "UID",
        _ => null,
    };

    /// <summary>Prints a name, the most specific part first.</summary>
    /// <exception cref="AsnContentException">The bytes are no name.</exception>
    public static string Print(ReadOnlyMemory<byte> der)
    {
        List<string> parts = [];
        AsnReader names = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
        while (names.HasData)
        {
            List<string> values = [];
            AsnReader set = names.ReadSetOf(skipSortOrderValidation: true);
            while (set.HasData) values.Add(Print(set.ReadSequence()));
            parts.Add(string.Join('+', values));
        }

        parts.Reverse();
        return string.Join(',', parts);
    }

    private static string Print(AsnReader attribute)
    {
        string oid = attribute.ReadObjectIdentifier();
        ReadOnlyMemory<byte> value = attribute.ReadEncodedValue();
        return KeywordOf(oid) is { } keyword && TextOf(value) is { } text
            ? $"{keyword}={Escape(text)}" : $"{oid}=#{Convert.ToHexStringLower(value.Span)}";
    }

    private static string? TextOf(ReadOnlyMemory<byte> value)
    {
        AsnReader reader = new(value, AsnEncodingRules.BER);
        Asn1Tag tag = reader.PeekTag();
        if (tag.TagClass != TagClass.Universal) return null;
        UniversalTagNumber number = (UniversalTagNumber)tag.TagValue;
        return number is UniversalTagNumber.UTF8String or UniversalTagNumber.PrintableString or UniversalTagNumber.IA5String
            or UniversalTagNumber.T61String or UniversalTagNumber.BMPString
            ? reader.ReadCharacterString(number) : null;
    }

    private static string Escape(string text)
    {
        int first = text.Length - text.TrimStart(' ', '\r').Length;
        int last = text.TrimEnd(' ', '\r').Length;
        StringBuilder result = new(text.Length);
        for (int at = 0; at < text.Length; at++)
        {
            if (text[at] == '\0')
            {
                result.Append("\\00");
                continue;
            }

            if (at < first || at >= last || Escaped.Contains(text[at], StringComparison.Ordinal)) result.Append('\\');
            result.Append(text[at]);
        }

        return result.ToString();
    }
}
