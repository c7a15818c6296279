using System.Globalization;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Tiering.Upkeep;

namespace KafkaCompatBroker.Tiering;

/// <summary>The settings that cannot change while the broker runs.</summary>
public sealed record TieringOptions
{
    private const string ReadMemoryProperty = "tier.read.memory.bytes";
    private const string GarbageProperty = "tier.garbage";
    private const string GarbageIntervalProperty = "tier.garbage.interval.ms";

    /// <summary>remote.log.manager.task.interval.ms</summary>
    public long IntervalMs { get; init; } = 30_000;

    /// <summary>remote.log.reader.max.pending.tasks</summary>
    public int PendingReadsMax { get; init; } = 100;

    /// <summary>tier.read.memory.bytes</summary>
    public long ReadMemoryBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>tier.garbage</summary>
    public GarbagePolicy Garbage { get; init; } = GarbagePolicy.Report;

    /// <summary>tier.garbage.interval.ms</summary>
    public long GarbageIntervalMs { get; init; } = 24 * 60 * 60 * 1000;

    /// <summary>The partitions of __remote_log_metadata.</summary>
    public int MetadataPartitions { get; init; } = 50;

    /// <summary>Null for three replicas, or as many as there are brokers.</summary>
    public short? MetadataReplicationFactor { get; init; }

    /// <summary>Null for two, or as many as there are replicas.</summary>
    public int? MetadataMinInSync { get; init; }

    public long MetadataRetentionMs { get; init; } = -1;

    /// <summary>The size of the largest read from the store, a power of two.</summary>
    public int BlockBytes { get; init; } = 2 * 1024 * 1024;

    /// <summary>How many metadata records of a partition make a new checkpoint worth writing.</summary>
    public int CheckpointRecords { get; init; } = 1_000;

    /// <summary>Whether a property belongs to the store or the metadata topic, or is one that Apache Kafka does not have.</summary>
    public static bool Owns(string property) => property is ReadMemoryProperty or GarbageProperty or GarbageIntervalProperty
        || property.StartsWith("rsm.config.", StringComparison.Ordinal) || property.StartsWith("rlmm.config.", StringComparison.Ordinal);

    /// <exception cref="BrokerStartException">A value is not a number in its range.</exception>
    public static TieringOptions From(ConfigValues values, IReadOnlyDictionary<string, string> properties)
    {
        string topic = values.Text("remote.log.metadata.manager.impl.prefix") + "remote.log.metadata.topic.";
        TieringOptions defaults = new();
        return new TieringOptions
        {
            IntervalMs = values.Long("remote.log.manager.task.interval.ms"),
            PendingReadsMax = values.Int("remote.log.reader.max.pending.tasks"),
            ReadMemoryBytes = Number(ReadMemoryProperty, 2L * defaults.BlockBytes, long.MaxValue) ?? defaults.ReadMemoryBytes,
            Garbage = properties.GetValueOrDefault(GarbageProperty) switch
            {
                null or "report" => GarbagePolicy.Report,
                "off" => GarbagePolicy.Off,
                "delete" => GarbagePolicy.Delete,
                var other => throw new BrokerStartException($"{GarbageProperty}={other}: expected report, delete or off"),
            },
            GarbageIntervalMs = Number(GarbageIntervalProperty, 1, int.MaxValue) ?? defaults.GarbageIntervalMs,
            MetadataPartitions = (int?)Number(topic + "num.partitions", 1, int.MaxValue) ?? defaults.MetadataPartitions,
            MetadataReplicationFactor = (short?)Number(topic + "replication.factor", 1, short.MaxValue),
            MetadataMinInSync = (int?)Number(topic + "min.isr", 1, short.MaxValue),
            MetadataRetentionMs = Number(topic + "retention.ms", -1, long.MaxValue) ?? defaults.MetadataRetentionMs,
        };

        long? Number(string name, long least, long most) =>
            !properties.TryGetValue(name, out string? text) ? null
            : long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out long value) && value >= least && value <= most
            ? value
            : throw new BrokerStartException($"{name}={text}: expected a whole number from {least} to {most}");
    }
}
