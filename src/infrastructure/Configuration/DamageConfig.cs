using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Configuration;

/// <summary>The properties of the background scrub and of repairs, which Apache Kafka does not have.</summary>
/// <param name="IsScrubEnabled">log.scrub.enable</param>
/// <param name="ScrubPeriodMs">log.scrub.period.ms: from the start of one pass over a log directory to the start of the next.</param>
/// <param name="ScrubBytesPerSecondMax">log.scrub.io.max.bytes.per.second, for each log directory.</param>
/// <param name="RepairTimeoutMs">log.repair.timeout.ms: how long a repair waits for replicas that do not respond; -1 for no limit.</param>
public sealed record DamageConfig(bool IsScrubEnabled, long ScrubPeriodMs, long ScrubBytesPerSecondMax, long RepairTimeoutMs)
{
    private static readonly AddedProperty<bool> Enable = new(
        "log.scrub.enable", Flag, "Verify the checksums of closed segments in the background")
    { Default = "true" };

    private static readonly AddedProperty<long> Period = new(
        "log.scrub.period.ms", static text => Number(text, 1),
        "Time from the start of one scrub of a log directory to the start of the next")
    { Default = "1209600000", DefaultNote = "14 days" };

    // Enough for 20 TB in the default period, and a tenth of what a hard disk reads.
    private static readonly AddedProperty<long> Rate = new(
        "log.scrub.io.max.bytes.per.second", static text => Number(text, 1), "Maximum rate at which the scrub reads each log directory")
    { Default = "16777216" };

    private static readonly AddedProperty<long> RepairTimeout = new(
        "log.repair.timeout.ms", static text => Number(text, -1),
        "How long a repair waits for replicas that do not respond; `-1` for no limit")
    { Default = "-1" };

    public static IReadOnlyList<AddedProperty> Properties { get; } = [Enable, Period, Rate, RepairTimeout];

    internal static DamageConfig Read(IReadOnlyDictionary<string, string> properties) =>
        new(Enable.Read(properties), Period.Read(properties), Rate.Read(properties), RepairTimeout.Read(properties));
}
