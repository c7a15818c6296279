using System.Globalization;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>The form <c>by_duration:PnDTnHnMn.nS</c> of share.auto.offset.reset. As in Java, each part may have a sign.</summary>
public static class OffsetResetDuration
{
    private const string Form = @"\Aby_duration:(?i)(?<sign>[-+])?P(?=.)((?<days>[-+]?[0-9]+)D)?(T(?=.)((?<hours>[-+]?[0-9]+)H)?"
        + @"((?<minutes>[-+]?[0-9]+)M)?((?<seconds>[-+]?[0-9]+([.,][0-9]*)?)S)?)?\z";

    private static readonly (string Name, int Seconds)[] Parts = [("days", 86_400), ("hours", 3_600), ("minutes", 60), ("seconds", 1)];

    /// <summary>Null unless the text is a duration that is not negative, and whose seconds fit into 64 bits.</summary>
    public static long? MillisecondsOf(string text) => Read(text, secondsMin: 0);

    /// <summary>The same for --by-duration, which Kafka's tools also take with a negative duration.</summary>
    public static long? SignedMillisecondsOf(string text) => Read(text, secondsMin: -int.MaxValue);

    private static long? Read(string text, long secondsMin)
    {
        if (Regex.Match(text, Form, RegexOptions.CultureInvariant) is not { Success: true } match) return null;
        decimal seconds = 0;
        foreach ((string name, int factor) in Parts)
        {
            if (match.Groups[name] is not { Success: true } part) continue;
            if (!decimal.TryParse(part.Value.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal count)
                || Math.Abs(count) > long.MaxValue)
            {
                return null;
            }

            seconds += count * factor;
        }

        if (match.Groups["sign"].Value == "-") seconds = -seconds;
        return seconds >= secondsMin && seconds <= long.MaxValue ? long.CreateSaturating(seconds * 1000) : null;
    }
}
