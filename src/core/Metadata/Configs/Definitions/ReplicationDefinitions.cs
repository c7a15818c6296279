using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>Replication and fetching.</summary>
public static class ReplicationDefinitions
{
    public static readonly ConfigDefinition<int> AlterLogDirsReplicationQuotaWindowNum =
        new("alter.log.dirs.replication.quota.window.num", "11", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> AlterLogDirsReplicationQuotaWindowSizeSeconds =
        new("alter.log.dirs.replication.quota.window.size.seconds", "1", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> DefaultReplicationFactor =
        new("default.replication.factor", "1", Medium, ReadOnly, null) { MustMatch = true };
    public static readonly ConfigDefinition<int> FetchMaxBytes = new("fetch.max.bytes", "57671680", Medium, ReadOnly, AtLeast(1024));
    public static readonly ConfigDefinition<int> MaxIncrementalFetchSessionCacheSlots =
        new("max.incremental.fetch.session.cache.slots", "1000", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> NumReplicaFetchers = new("num.replica.fetchers", "1", High, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<int> ReplicaFetchBackoffMs =
        new("replica.fetch.backoff.ms", "1000", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> ReplicaFetchMaxBytes =
        new("replica.fetch.max.bytes", "1048576", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> ReplicaFetchMinBytes = new("replica.fetch.min.bytes", "1", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> ReplicaFetchResponseMaxBytes =
        new("replica.fetch.response.max.bytes", "10485760", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> ReplicaFetchWaitMaxMs = new("replica.fetch.wait.max.ms", "500", High, ReadOnly, null);
    public static readonly ConfigDefinition<long> ReplicaHighWatermarkCheckpointIntervalMs =
        new("replica.high.watermark.checkpoint.interval.ms", "5000", High, ReadOnly, null);
    public static readonly ConfigDefinition<long> ReplicaLagTimeMaxMs = new("replica.lag.time.max.ms", "30000", High, ReadOnly, null);
    public static readonly ConfigDefinition<string?> ReplicaSelectorClass = new("replica.selector.class", null, Medium, ReadOnly, null);
    public static readonly ConfigDefinition<int> ReplicaSocketReceiveBufferBytes =
        new("replica.socket.receive.buffer.bytes", "65536", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> ReplicaSocketTimeoutMs = new("replica.socket.timeout.ms", "30000", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> ReplicationQuotaWindowNum =
        new("replication.quota.window.num", "11", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> ReplicationQuotaWindowSizeSeconds =
        new("replication.quota.window.size.seconds", "1", Low, ReadOnly, AtLeast(1));

    internal static readonly ConfigDefinition[] All =
    [
        AlterLogDirsReplicationQuotaWindowNum, AlterLogDirsReplicationQuotaWindowSizeSeconds, DefaultReplicationFactor, FetchMaxBytes,
        MaxIncrementalFetchSessionCacheSlots, NumReplicaFetchers, ReplicaFetchBackoffMs, ReplicaFetchMaxBytes, ReplicaFetchMinBytes,
        ReplicaFetchResponseMaxBytes, ReplicaFetchWaitMaxMs, ReplicaHighWatermarkCheckpointIntervalMs, ReplicaLagTimeMaxMs,
        ReplicaSelectorClass, ReplicaSocketReceiveBufferBytes, ReplicaSocketTimeoutMs, ReplicationQuotaWindowNum,
        ReplicationQuotaWindowSizeSeconds,
        new("delete.records.purgatory.purge.interval.requests", ConfigType.Int, "1", Medium, ReadOnly, null),
        new("fetch.purgatory.purge.interval.requests", ConfigType.Int, "1000", Medium, ReadOnly, null),
        new("min.insync.replicas", ConfigType.Int, "1", High, ClusterWide, AtLeast(1)),
        new("num.replica.alter.log.dirs.threads", ConfigType.Int, null, High, ReadOnly, null),
        new("producer.purgatory.purge.interval.requests", ConfigType.Int, "1000", Medium, ReadOnly, null),
        new("unclean.leader.election.enable", ConfigType.Boolean, "false", High, ClusterWide, null),
    ];
}
