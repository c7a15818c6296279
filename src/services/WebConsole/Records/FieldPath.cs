using System.Text.Json;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>A field of a record, such as <c>value.items[0].price</c>, <c>header.source</c> or <c>offset</c>.</summary>
internal sealed partial record FieldPath(string Text, string Source, string[] Steps)
{
    /// <summary>For a regular expression that ignores white space.</summary>
    public const string Pattern = """
        (?<path> (?<source>key|value|headers?) (\.(?<step>(?>[\w$@-]+)) | \[(?<step>[0-9]+|"(?>([^"\\]|\\.)*)"|'[^']*')\])*
               | (?<source>offset|timestamp) )
        """;

    /// <exception cref="RefusedCallException">The text is no path.</exception>
    public static FieldPath Parse(string text) => WholePattern().Match(text) is { Success: true } match ? Of(match)
        : throw RefusedCallException.Invalid($"{text} is no field. Write a path such as value.data.id, key or header.source.");

    public static FieldPath Of(Match match) => new(
        match.Groups["path"].Value, match.Groups["source"].Value,
        match.Groups["step"].Captures.ToArray(static step => Unquote(step.Value)));

    public static string Unquote(string text)
    {
        if (text[0] != '"') return text.Trim('\'');
        try
        {
            using JsonDocument json = JsonDocument.Parse(text);
            return json.RootElement.GetString()!;
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException)
        {
            throw RefusedCallException.Invalid($"The filter has a malformed string: {text}");
        }
    }

    [GeneratedRegex(@"\A\s*" + Pattern + @"\s*\z", RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex WholePattern();
}
