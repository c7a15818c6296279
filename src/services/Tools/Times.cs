using System.Globalization;
using System.Text;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Mirroring.Backups;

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

    /// <summary>2026-03-01T09:00Z. Only on a machine in UTC may it lack its zone.</summary>
    /// <exception cref="ToolFailure">The text is not such a time.</exception>
    public static long ReadZoned(ToolContext context, string option, string text)
    {
        // The year stands first, because 01/02/2026 could be either of two days.
        if (text is not [_, _, _, _, '-', ..]
            || !DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out DateTime time))
        {
            throw new ToolFailure($"--{option} {text}: write a time such as 2026-03-01T09:00Z.");
        }

        // Restore points are shown in UTC, and logs in local time. The wrong guess would choose other records than were meant.
        TimeSpan offset = time.Kind == DateTimeKind.Unspecified ? context.Time.LocalTimeZone.GetUtcOffset(time) : TimeSpan.Zero;
        if (offset == TimeSpan.Zero) return new DateTimeOffset(time, TimeSpan.Zero).ToUnixTimeMilliseconds();
        string bare = time.ToString("yyyy-MM-dd'T'HH:mm:ss.FFF", CultureInfo.InvariantCulture);
        throw new ToolFailure(
            $"--{option} {text} has no time zone. Write {bare}{(offset < TimeSpan.Zero ? '-' : '+')}{offset:hh\\:mm} "
            + $"for this machine's time, or {bare}Z for UTC.");
    }

    /// <summary>A time as <see cref="ReadZoned"/> reads it, an age such as 1h, or Unix milliseconds.</summary>
    /// <exception cref="ToolFailure">The text is none of these.</exception>
    public static long ReadZonedOrAge(ToolContext context, string option, string text) => Math.Max(0, KeepAge.Parse(text) switch
    {
        not null when text.EndsWith('m') =>
            throw new ToolFailure($"--{option} {text} may mean minutes or months. Write {text}in, or days."),
        { } age => context.WallClockMs - age.Ms,
        _ when text is [_, _, _, _, '-', ..] => ReadZoned(context, option, text),

        // A shorter number is probably Unix seconds or an age without its unit. One of 12 or 14 digits may be a date and a time.
        _ when text.Length == 13 && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long ms) => ms,
        _ => throw new ToolFailure(
            $"--{option} {text}: write a time such as 2026-03-01T09:00Z, an age in d, h, min or s, such as 1h, or Unix milliseconds "
            + "(13 digits)."),
    });

    /// <summary>Converts a Java date pattern to a .NET format string; quoted text is kept.</summary>
    public static string FormatOf(string pattern) => string.Join('\'', pattern.Split('\'').Select(static (part, i) => i % 2 == 1 ? part
        : new StringBuilder(part).Replace('S', 'f').Replace('E', 'd').Replace("a", "tt").Replace('X', 'z').ToString()));

    /// <summary>The time a duration such as PT1H ago.</summary>
    /// <exception cref="ToolFailure">The text is not a duration.</exception>
    public static long Ago(ToolContext context, string duration) =>
        OffsetResetDuration.SignedMillisecondsOf($"by_duration:{duration.Trim()}") is { } ms
            ? Math.Max(0, context.WallClockMs - ms) : throw new ToolFailure("Text cannot be parsed to a Duration");
}
