using System.Globalization;
using System.Text;
using KafkaCompatBroker.Protocol.Types;
using static System.Globalization.UnicodeCategory;

namespace KafkaCompatBroker.Security.Patterns;

/// <summary>The predefined character classes of java.util.regex, as tests of a UTF-16 character.</summary>
internal static class JavaCharacterSets
{
    // In the order of UnicodeCategory.
    private const string Categories = "LuLlLtLmLoMnMcMeNdNlNoZsZlZpCcCfCsCoPcPdPsPePiPfPoSmScSkSoCn";

    // An unassigned character represents all those beyond 16 bits: negated sets and the dot match them, Unicode properties do not.
    private const char Supplementary = '\uFFFF';

    /// <summary>The set of an escape such as \d or \W; null for other letters.</summary>
    public static Predicate<char>? OfEscape(char letter, bool isUnicode)
    {
        Predicate<char>? set = char.ToLowerInvariant(letter) switch
        {
            'd' => Posix("DIGIT", isUnicode),
            's' => Posix("SPACE", isUnicode),
            'w' when isUnicode => static next => IsAlphabetic(next) || next is '\u200C' or '\u200D' || char.GetUnicodeCategory(next)
                is NonSpacingMark or SpacingCombiningMark or EnclosingMark or DecimalDigitNumber or ConnectorPunctuation,
            'w' => static next => char.IsAsciiLetterOrDigit(next) || next == '_',
            'h' => static next => next is '\t' or '\u180E' || char.GetUnicodeCategory(next) == SpaceSeparator,
            'v' => static next => next is (>= '\n' and <= '\r') or '\u0085' or '\u2028' or '\u2029',
            _ => null,
        };
        return set is not null && char.IsUpper(letter) ? next => !set(next) : set;
    }

    /// <summary>The set of \p{NAME}.</summary>
    /// <exception cref="FormatException">The name is unknown. .NET has no table of scripts, so they are unknown, too.</exception>
    public static Predicate<char> OfProperty(string name, bool isUnicode)
    {
        Predicate<char>? set = name switch
        {
            "javaLowerCase" => char.IsLower,
            "javaUpperCase" => char.IsUpper,
            "javaLetter" => char.IsLetter,
            "javaDigit" => char.IsDigit,
            "javaLetterOrDigit" or "LD" => char.IsLetterOrDigit,
            "javaAlphabetic" => IsAlphabetic,
            "javaWhitespace" => static next => next is >= '\u001C' and <= '\u001F'
                || (char.IsWhiteSpace(next) && next is not ('\u0085' or '\u00A0' or '\u2007' or '\u202F')),
            ['I', 's', .. var rest] => Category(rest) ?? Binary(rest.ToUpperInvariant()),
            ['g', 'c', '=', .. var rest] => Category(rest),
            _ => Category(name) ?? Posix(name.ToUpperInvariant(), isUnicode),
        };
        return set ?? throw new FormatException($@"\p{{{name}}} is not supported; list the characters in brackets");
    }

    /// <summary>A .NET pattern that matches one character of the set.</summary>
    public static string ToPattern(Predicate<char> set)
    {
        StringBuilder ranges = new();
        for (int first = 0; first <= char.MaxValue; first++)
        {
            if (!Contains(first)) continue;
            int last = first;
            while (last < char.MaxValue && Contains(last + 1)) last++;
            ranges.Append(CultureInfo.InvariantCulture, $@"\u{first:X4}-\u{last:X4}");
            first = last;
        }

        return ranges.Length == 0 ? "(?!)" : set(Supplementary) ? $@"(?:[{ranges}]|[\uD800-\uDBFF][\uDC00-\uDFFF])" : $"[{ranges}]";

        bool Contains(int code) => !char.IsSurrogate((char)code) && set((char)code);
    }

    private static Predicate<char>? Category(string name)
    {
        bool[] isIncluded =
            Categories.Chunk(2).ToArray(category => name.Length > 0 && category.AsSpan().StartsWith(name));
        return isIncluded.Contains(true) ? next => isIncluded[(int)char.GetUnicodeCategory(next)] : null;
    }

    private static Predicate<char>? Binary(string name) => name switch
    {
        "ALPHABETIC" => IsAlphabetic,
        "LETTER" => char.IsLetter,
        "LOWERCASE" => char.IsLower,
        "UPPERCASE" => char.IsUpper,
        "PUNCTUATION" => char.IsPunctuation,
        "CONTROL" => char.IsControl,
        "WHITESPACE" or "WHITE_SPACE" => char.IsWhiteSpace,
        _ => Posix(name, isUnicode: true),
    };

    private static Predicate<char>? Posix(string name, bool isUnicode) => (name, isUnicode) switch
    {
        ("ASCII", _) => char.IsAscii,
        ("LOWER", _) => isUnicode ? char.IsLower : char.IsAsciiLetterLower,
        ("UPPER", _) => isUnicode ? char.IsUpper : char.IsAsciiLetterUpper,
        ("ALPHA", _) => isUnicode ? IsAlphabetic : char.IsAsciiLetter,
        ("DIGIT", _) => isUnicode ? char.IsDigit : char.IsAsciiDigit,
        ("ALNUM", _) => isUnicode ? static next => IsAlphabetic(next) || char.IsDigit(next) : char.IsAsciiLetterOrDigit,
        ("PUNCT", _) => isUnicode ? char.IsPunctuation : static next => next is > ' ' and <= '~' && !char.IsAsciiLetterOrDigit(next),
        ("SPACE", _) => isUnicode ? char.IsWhiteSpace : static next => next is ' ' or (>= '\t' and <= '\r'),
        ("CNTRL", _) => isUnicode ? char.IsControl : static next => next is < ' ' or '\u007F',
        ("GRAPH", false) => static next => next is > ' ' and <= '~',
        ("PRINT", false) => static next => next is >= ' ' and <= '~',
        ("BLANK", false) => static next => next is ' ' or '\t',
        ("XDIGIT", false) => char.IsAsciiHexDigit,
        _ => null,
    };

    private static bool IsAlphabetic(char letter) => char.IsLetter(letter) || char.GetUnicodeCategory(letter) == LetterNumber;
}
