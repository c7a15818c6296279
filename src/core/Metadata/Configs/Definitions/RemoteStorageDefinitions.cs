using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>Tiered storage (KIP-405).</summary>
public static class RemoteStorageDefinitions
{
    public static readonly ConfigDefinition<bool> FollowerFetchLastTieredOffsetEnable =
        new("follower.fetch.last.tiered.offset.enable", "false", Medium, ClusterWide, null);
    public static readonly ConfigDefinition<int> RemoteFetchMaxWaitMs =
        new("remote.fetch.max.wait.ms", "500", Medium, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<long> RemoteListOffsetsRequestTimeoutMs =
        new("remote.list.offsets.request.timeout.ms", "30000", Medium, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<int> RemoteLogManagerCopierThreadPoolSize =
        new("remote.log.manager.copier.thread.pool.size", "10", Medium, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<long> RemoteLogManagerCopyMaxBytesPerSecond =
        new("remote.log.manager.copy.max.bytes.per.second", "9223372036854775807", Medium, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<int> RemoteLogManagerExpirationThreadPoolSize =
        new("remote.log.manager.expiration.thread.pool.size", "10", Medium, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<long> RemoteLogManagerFetchMaxBytesPerSecond =
        new("remote.log.manager.fetch.max.bytes.per.second", "9223372036854775807", Medium, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<long> RemoteLogManagerTaskIntervalMs =
        new("remote.log.manager.task.interval.ms", "30000", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<string?> RemoteLogMetadataManagerClassName =
        new("remote.log.metadata.manager.class.name",
            "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager", Medium, ReadOnly,
            NonEmpty);
    public static readonly ConfigDefinition<string?> RemoteLogMetadataManagerImplPrefix =
        new("remote.log.metadata.manager.impl.prefix", "rlmm.config.", Medium, ReadOnly, NonEmpty);
    public static readonly ConfigDefinition<int> RemoteLogReaderMaxPendingTasks =
        new("remote.log.reader.max.pending.tasks", "100", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> RemoteLogReaderThreads =
        new("remote.log.reader.threads", "10", Medium, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<string?> RemoteLogStorageManagerClassName =
        new("remote.log.storage.manager.class.name", null, Medium, ReadOnly, NonEmpty);
    public static readonly ConfigDefinition<string?> RemoteLogStorageManagerImplPrefix =
        new("remote.log.storage.manager.impl.prefix", "rsm.config.", Medium, ReadOnly, NonEmpty);
    public static readonly ConfigDefinition<bool> RemoteLogStorageSystemEnable =
        new("remote.log.storage.system.enable", "false", Medium, ReadOnly, null) { MustMatch = true };

    internal static readonly ConfigDefinition[] All =
    [
        FollowerFetchLastTieredOffsetEnable, RemoteFetchMaxWaitMs, RemoteListOffsetsRequestTimeoutMs, RemoteLogManagerCopierThreadPoolSize,
        RemoteLogManagerCopyMaxBytesPerSecond, RemoteLogManagerExpirationThreadPoolSize, RemoteLogManagerFetchMaxBytesPerSecond,
        RemoteLogManagerTaskIntervalMs, RemoteLogMetadataManagerClassName, RemoteLogMetadataManagerImplPrefix,
        RemoteLogReaderMaxPendingTasks, RemoteLogReaderThreads, RemoteLogStorageManagerClassName, RemoteLogStorageManagerImplPrefix,
        RemoteLogStorageSystemEnable,
        new("log.local.retention.bytes", ConfigType.Long, "-2", Medium, ClusterWide, AtLeast(-2)),
        new("log.local.retention.ms", ConfigType.Long, "-2", Medium, ClusterWide, AtLeast(-2)),
        new("log.remote.copy.lag.bytes", ConfigType.Long, "-1", Medium, ClusterWide, AtLeast(-1)),
        new("log.remote.copy.lag.ms", ConfigType.Long, "0", Medium, ClusterWide, AtLeast(-1)),
        new("remote.log.index.file.cache.total.size.bytes", ConfigType.Long, "1073741824", Low, ClusterWide, AtLeast(1)),
        new("remote.log.index.file.cache.ttl.ms", ConfigType.Long, "900000", Low, ReadOnly, AtLeast(-1)) { IsInternal = true },
        new("remote.log.manager.copy.quota.window.num", ConfigType.Int, "11", Medium, ReadOnly, AtLeast(1)),
        new("remote.log.manager.copy.quota.window.size.seconds", ConfigType.Int, "1", Medium, ReadOnly, AtLeast(1)),
        new("remote.log.manager.fetch.quota.window.num", ConfigType.Int, "11", Medium, ReadOnly, AtLeast(1)),
        new("remote.log.manager.fetch.quota.window.size.seconds", ConfigType.Int, "1", Medium, ReadOnly, AtLeast(1)),
        new("remote.log.manager.follower.thread.pool.size", ConfigType.Int, "2", Medium, ClusterWide, AtLeast(1)),
        new("remote.log.manager.task.retry.backoff.max.ms", ConfigType.Long, "30000", Low, ReadOnly, AtLeast(1)) { IsInternal = true },
        new("remote.log.manager.task.retry.backoff.ms", ConfigType.Long, "500", Low, ReadOnly, AtLeast(1)) { IsInternal = true },
        new("remote.log.manager.task.retry.jitter", ConfigType.Double, "0.2", Low, ReadOnly, Fraction(0, 0.5)) { IsInternal = true },
        new("remote.log.manager.thread.pool.size", ConfigType.Int, "2", Medium, ReadOnly, AtLeast(1)),
        new("remote.log.metadata.custom.metadata.max.bytes", ConfigType.Int, "128", Low, ReadOnly, AtLeast(0)),
        new("remote.log.metadata.manager.class.path", ConfigType.String, null, Medium, ReadOnly, null),
        new("remote.log.metadata.manager.listener.name", ConfigType.String, null, Medium, ReadOnly, NonEmpty),
        new("remote.log.storage.manager.class.path", ConfigType.String, null, Medium, ReadOnly, null),
    ];
}
