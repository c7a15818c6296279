using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Metadata.Configs.Rules;

/// <summary>Recognizes regular expressions for topic names that are valid, but were written as a string, a list or a glob.</summary>
internal static partial class PatternMistakes
{
    public static bool HasQuotesOrSeparators(string pattern) => Literals(pattern).Any("\"'`,; ".Contains);

    public static bool LooksLikeGlob(string pattern) => RepeatedLiteral().IsMatch(Literals(pattern));

    private static string Literals(string pattern) => ClassOrCount().Replace(pattern, "#");

    [GeneratedRegex(@"\\[A-Za-z]|\[[^\]]*\]|\{[0-9]+,[0-9]*\}")]
    private static partial Regex ClassOrCount();

    [GeneratedRegex(@"([A-Za-z0-9_-]|\\\.)\*")]
    private static partial Regex RepeatedLiteral();
}
