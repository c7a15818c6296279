using System.Globalization;

namespace KafkaCompatBroker.Configuration;

/// <summary>The properties of the background scrub and of repairs, which Apache Kafka does not have.</summary>
/// <param name="IsScrubEnabled">log.scrub.enable</param>
/// <param name="ScrubPeriodMs">log.scrub.period.ms: from the start of one pass over a log directory to the start of the next.</param>
/// <param name="ScrubBytesPerSecondMax">log.scrub.io.max.bytes.per.second, for each log directory.</param>
/// <param name="RepairTimeoutMs">log.repair.timeout.ms: how long a repair waits for replicas that do not respond; -1 for no limit.</param>
public sealed record DamageConfig(bool IsScrubEnabled, long ScrubPeriodMs, long ScrubBytesPerSecondMax, long RepairTimeoutMs)
{
    private const string EnableProperty = "log.scrub.enable";
    private const string PeriodProperty = "log.scrub.period.ms";
    private const string RateProperty = "log.scrub.io.max.bytes.per.second";
    private const string TimeoutProperty = "log.repair.timeout.ms";

    private const long PeriodMsDefault = 14L * 24 * 60 * 60 * 1000;

    // Enough for 20 TB in the default period, and a tenth of what a hard disk reads.
    private const long BytesPerSecondDefault = 16 * 1024 * 1024;

    /// <summary>Whether a property is one of these.</summary>
    public static bool Owns(string property) => property is EnableProperty or PeriodProperty or RateProperty or TimeoutProperty;

    /// <summary>Reads the properties and removes them, because no tool of Apache Kafka knows them.</summary>
    /// <exception cref="BrokerConfigException">One of them is invalid.</exception>
    internal static DamageConfig Take(Dictionary<string, string> properties)
    {
        bool isEnabled = true;
        if (TakeText(EnableProperty) is { } enable && !bool.TryParse(enable, out isEnabled))
        {
            throw new BrokerConfigException($"{EnableProperty}={enable}: expected true or false.");
        }

        return new(
            isEnabled, TakeNumber(PeriodProperty, least: 1, PeriodMsDefault), TakeNumber(RateProperty, least: 1, BytesPerSecondDefault),
            TakeNumber(TimeoutProperty, least: -1, otherwise: -1));

        string? TakeText(string name) => properties.Remove(name, out string? text) && text.Trim() is { Length: > 0 } given ? given : null;

        long TakeNumber(string name, long least, long otherwise) => TakeText(name) is not { } text ? otherwise
            : long.TryParse(text, CultureInfo.InvariantCulture, out long number) && number >= least ? number
            : throw new BrokerConfigException($"{name}={text}: expected a number of at least {least}.");
    }
}
