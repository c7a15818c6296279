using System.Globalization;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>The value of --keep.</summary>
/// <param name="Ms">How old a point may be.</param>
/// <param name="Warning">What the user should know about how the value was read, or null.</param>
public sealed record KeepAge(long Ms, string? Warning)
{
    private const long DayMs = 86_400_000;
    private const long LongestMonthDays = 31;

    /// <summary>Null if the text is no whole number with a unit.</summary>
    public static KeepAge? Parse(string text)
    {
        string unit = text.TrimStart("0123456789".ToCharArray());
        if (!int.TryParse(text.AsSpan(..^unit.Length), NumberStyles.None, CultureInfo.InvariantCulture, out int count)) return null;
        long days = count * LongestMonthDays;
        return unit switch
        {
            "d" => new(count * DayMs, null),
            "h" => new(count * 3_600_000L, null),
            "min" => new(count * 60_000L, null),
            "s" => new(count * 1_000L, null),
            // Other backup programs read it as months, and the longer reading deletes only what both allow.
            "m" => new(days * DayMs, $"--keep {text} may mean minutes or months, so {days} days are kept. Write {count}min or {days}d."),
            _ => null,
        };
    }
}
