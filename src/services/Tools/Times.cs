using System.Globalization;
using System.Text;
using System.Xml;

namespace KafkaCompatBroker.Tools;

/// <summary>Times as command lines have them, in ms since 1970.</summary>
internal static class Times
{
    private const string Refusal = "java.text.ParseException: ";

    /// <summary>2026-01-31T10:00:00.000, in UTC unless it names a zone.</summary>
    /// <exception cref="ToolFailure">The text is not a time in that format.</exception>
    public static long Read(ToolContext context, string text)
    {
        if (!text.Contains('T', StringComparison.Ordinal))
        {
            throw new ToolFailure($"{Refusal}Error parsing timestamp. It does not contain a 'T' according to ISO8601 format");
        }

        // The year stands first: 01/02/2026 could be either of two days.
        if (text is [_, _, _, _, '-', ..] && text.Contains('.', StringComparison.Ordinal)
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time))
        {
            return Math.Max(0, time.ToUnixTimeMilliseconds());
        }

        context.Log("WARN", "Write a time with its milliseconds, such as 2026-01-31T10:00:00.000");
        throw new ToolFailure($"{Refusal}Unparseable date: \"{text}{(text.Split('T')[1].AsSpan().ContainsAny("+-Z") ? "" : "Z")}\"");
    }

    /// <summary>Converts a Java date pattern to a .NET format string; quoted text is kept.</summary>
    public static string FormatOf(string pattern) => string.Join('\'', pattern.Split('\'').Select(static (part, i) => i % 2 == 1 ? part
        : new StringBuilder(part).Replace('S', 'f').Replace('E', 'd').Replace("a", "tt").Replace('X', 'z').ToString()));

    /// <summary>The time a duration such as PT1H ago.</summary>
    /// <exception cref="ToolFailure">The text is not a duration.</exception>
    public static long Ago(ToolContext context, string duration)
    {
        try
        {
            // Years and months have no fixed length, and P5M is most often meant as PT5M.
            if (duration.ToUpperInvariant().Split('T')[0].AsSpan().ContainsAny('Y', 'M')) throw new FormatException();
            return Math.Max(0, context.WallClockMs - (long)XmlConvert.ToTimeSpan(duration.ToUpperInvariant()).TotalMilliseconds);
        }
        catch (Exception problem) when (problem is FormatException or OverflowException)
        {
            throw new ToolFailure("Text cannot be parsed to a Duration");
        }
    }
}
