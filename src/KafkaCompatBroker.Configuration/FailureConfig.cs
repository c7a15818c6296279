using System.Globalization;

namespace KafkaCompatBroker.Configuration;

/// <summary>Properties about full, stalled or failing disks and dead brokers that Apache Kafka does not have.</summary>
/// <param name="ReserveBytes">log.dir.reserve.bytes; null for the default, which depends on the volume.</param>
/// <param name="FencesEarly">broker.early.fencing.enable</param>
/// <param name="StallTimeoutMs">log.dir.stall.timeout.ms; 0 when a directory never counts as stalled.</param>
/// <param name="MapsSegments">log.segment.read.mode is auto: segments are read through memory mappings where that is safe.</param>
public sealed record FailureConfig(long? ReserveBytes, bool FencesEarly, int StallTimeoutMs, bool MapsSegments)
{
    private const string ReserveProperty = "log.dir.reserve.bytes";
    private const string EarlyFencingProperty = "broker.early.fencing.enable";
    private const string StallTimeoutProperty = "log.dir.stall.timeout.ms";
    private const string ReadModeProperty = "log.segment.read.mode";
    private const string KeptRetentionProperty = "log.kept.retention.ms";

    // Time for somebody to see the alert and look at the records.
    private const long KeptRetentionMsDefault = 24 * 3600_000L;

    // Longer than a busy disk needs for a write, and shorter than the session timeout after which a dead broker is replaced.
    private const int StallTimeoutMsDefault = 5_000;

    // Twice this value must not overflow.
    private const long ReserveBytesMax = long.MaxValue / 2;

    /// <summary>log.kept.retention.ms; 0 when what a replica gives up is not kept.</summary>
    public long KeptRetentionMs { get; init; } = KeptRetentionMsDefault;

    /// <summary>Whether a property is one of these.</summary>
    public static bool Owns(string property) =>
        property is ReserveProperty or EarlyFencingProperty or StallTimeoutProperty or ReadModeProperty or KeptRetentionProperty;

    /// <summary>Reads the properties and removes them, because no tool of Apache Kafka knows them.</summary>
    /// <exception cref="BrokerConfigException">A property is invalid.</exception>
    internal static FailureConfig Take(Dictionary<string, string> properties)
    {
        long? reserveBytes = null;
        if (properties.Remove(ReserveProperty, out string? text))
        {
            reserveBytes = long.TryParse(text, CultureInfo.InvariantCulture, out long bytes) && bytes is >= 0 and <= ReserveBytesMax
                ? bytes : throw new BrokerConfigException($"{ReserveProperty}={text}: expected a number of bytes, or 0 for no reserve.");
        }

        bool fencesEarly = true;
        if (properties.Remove(EarlyFencingProperty, out text) && !bool.TryParse(text, out fencesEarly))
        {
            throw new BrokerConfigException($"{EarlyFencingProperty}={text}: expected true or false.");
        }

        int stallTimeoutMs = StallTimeoutMsDefault;
        if (properties.Remove(StallTimeoutProperty, out text)
            && !(int.TryParse(text, CultureInfo.InvariantCulture, out stallTimeoutMs) && stallTimeoutMs >= 0))
        {
            throw new BrokerConfigException($"{StallTimeoutProperty}={text}: expected milliseconds, or 0 to wait for a disk for ever.");
        }

        long keptRetentionMs = KeptRetentionMsDefault;
        if (properties.Remove(KeptRetentionProperty, out text)
            && !(long.TryParse(text, CultureInfo.InvariantCulture, out keptRetentionMs) && keptRetentionMs >= 0))
        {
            throw new BrokerConfigException($"{KeptRetentionProperty}={text}: expected milliseconds, or 0 to keep nothing.");
        }

        bool mapsSegments = !properties.Remove(ReadModeProperty, out text) || text.Trim().ToUpperInvariant() switch
        {
            "AUTO" => true,
            "CALLS" => false,
            _ => throw new BrokerConfigException($"{ReadModeProperty}={text}: expected auto or calls."),
        };
        return new FailureConfig(reserveBytes, fencesEarly, stallTimeoutMs, mapsSegments) { KeptRetentionMs = keptRetentionMs };
    }
}
