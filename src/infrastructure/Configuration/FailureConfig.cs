using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Configuration;

/// <summary>Properties about full, stalled or failing disks and dead brokers that Apache Kafka does not have.</summary>
/// <param name="ReserveBytes">log.dir.reserve.bytes; null for the default, which depends on the volume.</param>
/// <param name="FencesEarly">broker.early.fencing.enable</param>
/// <param name="StallTimeoutMs">log.dir.stall.timeout.ms; 0 when a directory never counts as stalled.</param>
/// <param name="MapsSegments">log.segment.read.mode is auto: segments are read through memory mappings where that is safe.</param>
/// <param name="KeptRetentionMs">log.kept.retention.ms; 0 when what a replica gives up is not kept.</param>
public sealed record FailureConfig(long? ReserveBytes, bool FencesEarly, int StallTimeoutMs, bool MapsSegments, long KeptRetentionMs)
{
    // Twice the value must not overflow.
    private static readonly AddedProperty<long?> Reserve = new(
        "log.dir.reserve.bytes", static text => Number(text, 0, long.MaxValue / 2),
        "Disk space that is kept free so that topics can still be deleted when the disk fills up; `0` disables the reserve")
    { DefaultNote = "by the volume's size" };

    // Longer than a busy disk needs for a write, and shorter than the session timeout after which a dead broker is replaced.
    private static readonly AddedProperty<int> StallTimeout = new(
        "log.dir.stall.timeout.ms", static text => (int)Number(text, 0, int.MaxValue),
        "If writes to a log directory stall for this long, leadership of its partitions moves to other brokers; `0` disables this")
    { Default = "5000" };

    // Time for somebody to see the alert and look at the records.
    private static readonly AddedProperty<long> KeptRetention = new(
        "log.kept.retention.ms", static text => Number(text, 0),
        "How long a broker keeps [records that it removed from a replica](../how-to/deleted-topics.md#what-a-broker-sets-aside) for a "
        + "known reason, such as a truncation; with `0`, they are not kept")
    { Default = "86400000", DefaultNote = "a day" };

    private static readonly AddedProperty<bool> ReadMode = new(
        "log.segment.read.mode", static text => IsFirst(text, "auto", "calls"),
        "`auto` reads segments through [memory mappings](durability.md#memory-mappings) where that is safe; `calls` never maps them")
    { Default = "auto" };

    private static readonly AddedProperty<bool> EarlyFencing = new(
        "broker.early.fencing.enable", Flag,
        "Fence a broker as soon as its process is known to have exited, without waiting for its session to expire")
    { Default = "true" };

    public static IReadOnlyList<AddedProperty> Properties { get; } = [Reserve, StallTimeout, KeptRetention, ReadMode, EarlyFencing];

    internal static FailureConfig Read(IReadOnlyDictionary<string, string> properties) => new(
        Reserve.Read(properties), EarlyFencing.Read(properties), StallTimeout.Read(properties), ReadMode.Read(properties),
        KeptRetention.Read(properties));
}
