using System.Globalization;
using System.Xml;

namespace KafkaCompatBroker.Tools;

/// <summary>Times as command lines have them, in ms since 1970.</summary>
internal static class Times
{
    private const string Refusal = "java.text.ParseException: ";

    /// <summary>2026-01-31T10:00:00.000, in UTC unless it names a zone.</summary>
    /// <exception cref="ToolFailure">It is no such time.</exception>
    public static long Read(string text)
    {
        if (!text.Contains('T', StringComparison.Ordinal))
            throw new ToolFailure($"{Refusal}Error parsing timestamp. It does not contain a 'T' according to ISO8601 format");

        // The year stands first: 01/02/2026 could be either of two days.
        return text is [_, _, _, _, '-', ..]
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? Math.Max(0, time.ToUnixTimeMilliseconds())
            : throw new ToolFailure($"{Refusal}Unparseable date: \"{text}\"");
    }

    /// <summary>The time a duration such as PT1H ago.</summary>
    /// <exception cref="ToolFailure">It is no duration.</exception>
    public static long Ago(ToolContext context, string duration)
    {
        try
        {
            return Math.Max(0, context.NowMs - (long)XmlConvert.ToTimeSpan(duration.ToUpperInvariant()).TotalMilliseconds);
        }
        catch (Exception problem) when (problem is FormatException or OverflowException)
        {
            throw new ToolFailure("Text cannot be parsed to a Duration");
        }
    }
}
