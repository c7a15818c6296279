using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Tiering;

/// <summary>The settings that cannot change while the broker runs.</summary>
public sealed record TieringOptions
{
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
    public int BlockBytes { get; init; } = TieringProperties.BlockBytes;

    /// <summary>How many metadata records of a partition make a new checkpoint worth writing.</summary>
    public int CheckpointRecords { get; init; } = 1_000;

    /// <exception cref="BrokerConfigException">A value is invalid.</exception>
    public static TieringOptions From(ConfigValues values, IReadOnlyDictionary<string, string> properties)
    {
        string topic = values.Get(RemoteStorageDefinitions.RemoteLogMetadataManagerImplPrefix) + "remote.log.metadata.topic.";
        TieringOptions defaults = new();
        return new TieringOptions
        {
            IntervalMs = values.Get(RemoteStorageDefinitions.RemoteLogManagerTaskIntervalMs),
            PendingReadsMax = values.Get(RemoteStorageDefinitions.RemoteLogReaderMaxPendingTasks),
            ReadMemoryBytes = TieringProperties.ReadMemory.Read(properties) ?? MemoryPlan.OfProcess.RemoteReadBytes,
            Garbage = TieringProperties.GarbageAction.Read(properties),
            GarbageIntervalMs = TieringProperties.GarbageInterval.Read(properties),
            MetadataPartitions = (int?)OfTopic("num.partitions", 1, int.MaxValue) ?? defaults.MetadataPartitions,
            MetadataReplicationFactor = (short?)OfTopic("replication.factor", 1, short.MaxValue),
            MetadataMinInSync = (int?)OfTopic("min.isr", 1, short.MaxValue),
            MetadataRetentionMs = OfTopic("retention.ms", -1, long.MaxValue) ?? defaults.MetadataRetentionMs,
        };

        long? OfTopic(string name, long least, long most) =>
            new AddedProperty<long?>(topic + name, text => Number(text, least, most), meaning: "").Read(properties);
    }
}
