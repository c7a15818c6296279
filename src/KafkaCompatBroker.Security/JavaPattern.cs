using System.Text;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Security;

/// <summary>Patterns and replacements of rules that make names, as operators have written them for Java.</summary>
internal static class JavaPattern
{
    // A pattern of an operator against a name of a client: it must not run for ever, nor fail because the machine is busy.
    private static readonly TimeSpan MatchTimeMax = TimeSpan.FromSeconds(1);

    /// <exception cref="FormatException">It is no pattern.</exception>
    public static Regex Of(string pattern)
    {
        try
        {
            return new Regex(pattern, RegexOptions.CultureInvariant, MatchTimeMax);
        }
        catch (ArgumentException cause)
        {
            throw new FormatException(cause.Message, cause);
        }
    }

    /// <inheritdoc cref="Of"/>
    public static Regex Whole(string pattern) => Of($@"\A(?:{pattern})\z");

    /// <summary>
    /// From Java's way to write a replacement: a backslash before a character that means itself, $1 for a group that exists.
    /// </summary>
    public static string Replacement(Regex pattern, string replacement)
    {
        int groups = pattern.GetGroupNumbers().Length - 1;
        StringBuilder result = new();
        for (int at = 0; at < replacement.Length; at++)
        {
            char letter = replacement[at];
            int group = letter == '$' && at + 1 < replacement.Length ? replacement[at + 1] - '0' : -1;
            if (group >= 0 && group <= Math.Min(groups, 9))
            {
                result.Append("${").Append(group).Append('}');
                at++;
                continue;
            }

            if (letter == '\\' && at + 1 < replacement.Length) letter = replacement[++at];
            result.Append(letter == '$' ? "$$" : letter.ToString());
        }

        return result.ToString();
    }

    /// <summary>Small letters for L, capitals for U.</summary>
    public static string InCase(string name, char letters) => letters switch
    {
        'L' => name.ToLowerInvariant(),
        'U' => name.ToUpperInvariant(),
        _ => name,
    };
}
