using System.Globalization;

namespace KafkaCompatBroker.Schemas.Values;

/// <summary>RFC 3339 times with nanoseconds, which DateTimeOffset cannot hold.</summary>
internal static class IsoTime
{
    public const long NanosPerSecond = 1_000_000_000;

    private const string SecondsFormat = "yyyy-MM-dd'T'HH:mm:ss";
    private const int SecondsLength = 19;
    private const int FractionDigits = 9;

    /// <summary>The UTC time without a zone, or null outside the years 1 to 9999.</summary>
    public static string? Format(long seconds, long nanos)
    {
        if (seconds < DateTimeOffset.MinValue.ToUnixTimeSeconds() || seconds > DateTimeOffset.MaxValue.ToUnixTimeSeconds()) return null;
        if (nanos is < 0 or >= NanosPerSecond) return null;
        return DateTimeOffset.FromUnixTimeSeconds(seconds).ToString(SecondsFormat, CultureInfo.InvariantCulture) + Fraction(nanos);
    }

    /// <summary>Nothing, or a point and 3, 6 or 9 digits.</summary>
    public static string Fraction(long nanos)
    {
        string digits = nanos.ToString("D9", CultureInfo.InvariantCulture);
        return nanos == 0 ? "" : $".{digits[..(nanos % 1_000_000 == 0 ? 3 : nanos % 1000 == 0 ? 6 : 9)]}";
    }

    /// <summary>Null unless the text has seconds and ends with Z or an offset.</summary>
    public static (long Seconds, long Nanos)? Parse(string text)
    {
        if (text.Length <= SecondsLength) return null;
        int zone = text.AsSpan(SecondsLength).IndexOfAny("Z+-") + SecondsLength;
        if (zone < SecondsLength) return null;
        long nanos = 0;
        string fraction = text[SecondsLength..zone];
        if (fraction.Length > 0 && (fraction is not ['.', _, ..] || fraction.Length > 1 + FractionDigits
            || !long.TryParse(fraction[1..].PadRight(FractionDigits, '0'), NumberStyles.None, CultureInfo.InvariantCulture, out nanos)))
        {
            return null;
        }

        return DateTimeOffset.TryParseExact(
            text[..SecondsLength] + text[zone..], SecondsFormat + "K", CultureInfo.InvariantCulture, default, out DateTimeOffset time)
            ? (time.ToUnixTimeSeconds(), nanos) : null;
    }
}
