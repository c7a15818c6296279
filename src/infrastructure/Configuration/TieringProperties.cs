using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Configuration;

/// <summary>The values of tier.garbage.</summary>
public enum GarbagePolicy
{
    Off,
    Report,
    Delete,
}

/// <summary>The properties of tiered storage that Apache Kafka does not have.</summary>
public static class TieringProperties
{
    /// <summary>The size of the largest read from the store.</summary>
    public const int BlockBytes = 2 * 1024 * 1024;

    public static readonly AddedProperty<long?> ReadMemory = new(
        "tier.read.memory.bytes", static text => Number(text, 2 * BlockBytes),
        "Memory for downloading and prefetching remote records, shared by all consumers; there is no disk cache")
    { DefaultNote = "64 MiB, or less with [little memory](../how-to/sizing.md)" };

    public static readonly AddedProperty<GarbagePolicy> GarbageAction = new(
        "tier.garbage", Choice<GarbagePolicy>,
        "What to do with objects in remote storage that belong to no known topic: `report`, `delete` or `off`")
    { Default = "report" };

    public static readonly AddedProperty<long> GarbageInterval = new(
        "tier.garbage.interval.ms", static text => Number(text, 1, int.MaxValue),
        "How often one of the brokers scans for such objects, and the minimum age of the objects that it reports or deletes")
    { Default = "86400000", DefaultNote = "a day" };

    public static IReadOnlyList<AddedProperty> All { get; } = [ReadMemory, GarbageAction, GarbageInterval];
}
