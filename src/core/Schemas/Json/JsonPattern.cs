using System.Text.RegularExpressions;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>
/// A regular expression from a schema. It is built at its first use and runs in linear time. One with lookarounds or backreferences
/// cannot; it gets a timeout, and each use counts as much work.
/// </summary>
internal sealed class JsonPattern(string text)
{
    private const int LengthMax = 2000;
    private const int ConstructionSteps = 10_000;
    private const int BacktrackingSteps = 10_000;
    private const int TimeoutMs = 50;

    private Regex? _regex;

    public string Text => text;

    /// <exception cref="InvalidPayloadException">The expression is invalid or too slow.</exception>
    public bool IsMatch(string value, Action<int> count)
    {
        try
        {
            if (_regex is null) count(ConstructionSteps);
            Regex regex = _regex ??= text.Length <= LengthMax ? Build() : throw Reject($"is longer than {LengthMax} characters");
            count(regex.Options.HasFlag(RegexOptions.NonBacktracking) ? 1 + value.Length / 8 : BacktrackingSteps);
            return regex.IsMatch(value);
        }
        catch (Exception problem) when (problem is ArgumentException or RegexMatchTimeoutException)
        {
            throw Reject(problem switch
            {
                RegexParseException
                {
                    Error: RegexParseError.UnrecognizedUnicodeProperty or RegexParseError.MalformedUnicodePropertyEscape
                    or RegexParseError.InvalidUnicodePropertyEscape
                } => "has a Unicode property that is not supported. Use a range",
                ArgumentException => "is not a valid regular expression",
                _ => "takes too long",
            });
        }
    }

    private Regex Build()
    {
        string pattern = UnicodeProperties.Rewrite(text);
        try
        {
            return new Regex(pattern, RegexOptions.NonBacktracking, TimeSpan.FromSeconds(10));
        }
        catch (NotSupportedException)
        {
            return new Regex(pattern, RegexOptions.None, TimeSpan.FromMilliseconds(TimeoutMs));
        }
    }

    private InvalidPayloadException Reject(string problem) => new($"The pattern '{Excerpt.Of(text)}' of the schema {problem}.");
}
