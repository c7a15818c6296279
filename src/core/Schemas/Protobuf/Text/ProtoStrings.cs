using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace KafkaCompatBroker.Schemas.Protobuf.Text;

/// <summary>The escape sequences of strings in .proto texts. A string may hold any bytes.</summary>
internal static class ProtoStrings
{
    private const string EscapeLetters = "abfnrtv\\\"'?";
    private const string EscapedCharacters = "\a\b\f\n\r\t\v\\\"'?";

    public static string Escape(byte[] bytes, bool keepsUnicode = true)
    {
        bool isText = keepsUnicode && Utf8.IsValid(bytes);
        StringBuilder text = new();
        foreach (char letter in (isText ? Encoding.UTF8 : Encoding.Latin1).GetString(bytes))
        {
            if (letter is '\n' or '\r' or '\t' or '\\' or '"')
            {
                text.Append('\\').Append(EscapeLetters[EscapedCharacters.IndexOf(letter, StringComparison.Ordinal)]);
            }
            else if (letter < ' ' || (letter > '~' && !isText))
            {
                text.Append('\\').Append(Convert.ToString(letter, 8).PadLeft(3, '0'));
            }
            else
            {
                text.Append(letter);
            }
        }

        return text.ToString();
    }

    public static bool TryUnescape(ReadOnlySpan<char> text, List<byte> bytes)
    {
        while (true)
        {
            int slash = text.IndexOf('\\');
            bytes.AddRange(Encoding.UTF8.GetBytes((slash < 0 ? text : text[..slash]).ToArray()));
            if (slash < 0) return true;
            int length = ReadEscape(text[(slash + 1)..], bytes);
            if (length == 0) return false;
            text = text[(slash + 1 + length)..];
        }
    }

    /// <summary>Returns the number of characters after the backslash, or 0 if they are invalid.</summary>
    private static int ReadEscape(ReadOnlySpan<char> text, List<byte> bytes)
    {
        if (text.IsEmpty) return 0;
        if (EscapeLetters.IndexOf(text[0], StringComparison.Ordinal) is >= 0 and var named)
        {
            bytes.Add((byte)EscapedCharacters[named]);
            return 1;
        }

        int end = 1;
        if (text[0] is >= '0' and <= '7')
        {
            while (end < Math.Min(3, text.Length) && text[end] is >= '0' and <= '7') end++;
            bytes.Add((byte)Convert.ToInt32(text[..end].ToString(), 8));
            return end;
        }

        int digitsMax = text[0] switch { 'x' or 'X' => 2, 'u' => 4, 'U' => 8, _ => 0 };
        while (end <= digitsMax && end < text.Length && char.IsAsciiHexDigit(text[end])) end++;
        if (!int.TryParse(text[1..end], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int code)) return 0;
        if (digitsMax == 2) bytes.Add((byte)code);
        else if (Rune.TryCreate(code, out Rune rune)) bytes.AddRange(Encoding.UTF8.GetBytes(rune.ToString()));
        else return 0;
        return end;
    }
}
