using System.Text;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Security.Patterns;

/// <summary>
/// A regular expression of a principal mapping rule, with the meaning that java.util.regex gives it. The same text often means something
/// else to .NET, and a rule would then give a client another principal than Kafka does.
/// </summary>
internal sealed class JavaPattern
{
    // Clients choose the text that is matched, so matching must end; a busy machine must not make it fail.
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    private readonly Regex _anywhere;
    private readonly Regex _whole;
    private readonly IReadOnlyDictionary<string, int> _groupNumbers;
    private readonly int _groupCount;

    /// <exception cref="FormatException">The pattern is invalid, or uses a construct that has no translation.</exception>
    public JavaPattern(string pattern)
    {
        JavaPatternTranslator translator = new(pattern);
        try
        {
            string translated = translator.Translate();
            _anywhere = new Regex(translated, RegexOptions.CultureInvariant, MatchTimeout);
            _whole = new Regex($@"\A(?:{translated})\z", RegexOptions.CultureInvariant, MatchTimeout);
        }
        catch (Exception cause) when (cause is FormatException or RegexParseException)
        {
            string reason = cause is RegexParseException invalid ? invalid.Error.ToString() : cause.Message;
            throw new FormatException($"the pattern {pattern} cannot be used: {reason}");
        }

        _groupNumbers = translator.GroupNumbers;
        _groupCount = translator.GroupCount;
    }

    /// <summary>Converts a name to lower case for L and to upper case for U, as Java does.</summary>
    public static string InCase(string name, char flag) => flag switch
    {
        'L' => name.Replace("\u0130", "i\u0307", StringComparison.Ordinal).ToLowerInvariant(),
        'U' => name.Replace("\u00df", "SS", StringComparison.Ordinal).Replace('\u0131', 'I').ToUpperInvariant(),
        _ => name,
    };

    /// <summary>Whether the pattern matches all of the text.</summary>
    /// <exception cref="RegexMatchTimeoutException">Matching took too long.</exception>
    public bool Matches(string text) => _whole.IsMatch(text);

    /// <summary>Replaces the first match or all of them; null when the replacement refers to a group that does not exist.</summary>
    /// <param name="text">Where to search.</param>
    /// <param name="replacement">Text with <c>$1</c>, <c>${name}</c> and backslashes before literal characters.</param>
    /// <param name="replacesAll">False for the first match only.</param>
    /// <param name="keepsUnknownNumbers">Treats <c>$7</c> as literal text in a pattern with fewer groups, as Kafka's TLS rules do.</param>
    /// <exception cref="RegexMatchTimeoutException">Matching took too long.</exception>
    public string? Replace(string text, string replacement, bool replacesAll, bool keepsUnknownNumbers)
    {
        if (!_anywhere.IsMatch(text)) return text;
        return TranslateReplacement(replacement, keepsUnknownNumbers && _groupCount > 0) is { } translated
            ? _anywhere.Replace(text, translated, replacesAll ? -1 : 1) : null;
    }

    private string? TranslateReplacement(string replacement, bool keepsUnknownNumbers)
    {
        StringBuilder result = new();
        for (int at = 0; at < replacement.Length;)
        {
            char letter = replacement[at++];
            if (letter is '\\' or '$' && at == replacement.Length) return null;
            if (letter != '$')
            {
                if (letter == '\\') letter = replacement[at++];
                result.Append(letter, letter == '$' ? 2 : 1);
            }
            else if (keepsUnknownNumbers && char.IsAsciiDigit(replacement[at]) && replacement[at] - '0' > _groupCount)
            {
                result.Append("$$");
            }
            else
            {
                if (ReadGroup(replacement, ref at) is not { } group) return null;
                result.Append("${").Append(group).Append('}');
            }
        }

        return result.ToString();
    }

    private int? ReadGroup(string replacement, ref int at)
    {
        if (replacement[at] == '{')
        {
            int close = replacement.IndexOf('}', at);
            if (close < 0 || !_groupNumbers.TryGetValue(replacement[(at + 1)..close], out int named)) return null;
            at = close + 1;
            return named;
        }

        // Digits belong to the number for as long as a group with that number exists.
        int? group = null;
        while (at < replacement.Length && char.IsAsciiDigit(replacement[at]))
        {
            int longer = ((group ?? 0) * 10) + replacement[at] - '0';
            if (longer > _groupCount) break;
            group = longer;
            at++;
        }

        return group;
    }
}
