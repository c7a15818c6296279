using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>The controller, the metadata log and the registration of brokers.</summary>
public static class ControllerDefinitions
{
    public static readonly ConfigDefinition<bool> AutoLeaderRebalanceEnable =
        new("auto.leader.rebalance.enable", "true", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> BrokerHeartbeatIntervalMs =
        new("broker.heartbeat.interval.ms", "2000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<int> BrokerId =
        new("broker.id", "-1", High, ReadOnly, null) { Scope = PropertyScope.Identity, IsOfOneNode = true };
    public static readonly ConfigDefinition<int> BrokerSessionTimeoutMs = new("broker.session.timeout.ms", "9000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<IReadOnlyList<string>> ControllerListenerNames =
        new("controller.listener.names", null, High, ReadOnly, FilledList) { IsRequired = true, IsOfOneNode = true };
    public static readonly ConfigDefinition<bool> ControllerQuorumAutoJoinEnable =
        new("controller.quorum.auto.join.enable", "false", Low, ReadOnly, null);
    public static readonly ConfigDefinition<IReadOnlyList<string>> ControllerQuorumBootstrapServers =
        new("controller.quorum.bootstrap.servers", "", High, ReadOnly, AddressList) { Scope = PropertyScope.Quorum, IsOfOneNode = true };
    public static readonly ConfigDefinition<int> ControllerQuorumElectionBackoffMaxMs =
        new("controller.quorum.election.backoff.max.ms", "1000", High, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> ControllerQuorumElectionTimeoutMs =
        new("controller.quorum.election.timeout.ms", "1000", High, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> ControllerQuorumFetchMaxBytes =
        new("controller.quorum.fetch.max.bytes", "1048576", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> ControllerQuorumFetchSnapshotMaxBytes =
        new("controller.quorum.fetch.snapshot.max.bytes", "1048576", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> ControllerQuorumFetchTimeoutMs =
        new("controller.quorum.fetch.timeout.ms", "2000", High, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> ControllerQuorumRequestTimeoutMs =
        new("controller.quorum.request.timeout.ms", "2000", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> ControllerQuorumRetryBackoffMs =
        new("controller.quorum.retry.backoff.ms", "20", Low, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<IReadOnlyList<string>> ControllerQuorumVoters =
        new("controller.quorum.voters", "", High, ReadOnly, AddressList) { Scope = PropertyScope.Quorum, IsOfOneNode = true };
    public static readonly ConfigDefinition<int> ControllerQuotaWindowNum =
        new("controller.quota.window.num", "11", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> ControllerQuotaWindowSizeSeconds =
        new("controller.quota.window.size.seconds", "1", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> InitialBrokerRegistrationTimeoutMs =
        new("initial.broker.registration.timeout.ms", "60000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<int?> InternalMetadataLogSegmentBytes =
        new("internal.metadata.log.segment.bytes", null, Low, ReadOnly, null) { IsInternal = true };
    public static readonly ConfigDefinition<long> LeaderImbalanceCheckIntervalSeconds =
        new("leader.imbalance.check.interval.seconds", "300", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<string?> MetadataLogDir =
        new("metadata.log.dir", null, High, ReadOnly, null) { Scope = PropertyScope.Local, IsOfOneNode = true };
    public static readonly ConfigDefinition<long> MetadataLogMaxRecordBytesBetweenSnapshots =
        new("metadata.log.max.record.bytes.between.snapshots", "20971520", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<long> MetadataLogMaxSnapshotIntervalMs =
        new("metadata.log.max.snapshot.interval.ms", "3600000", High, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> MetadataLogSegmentBytes =
        new("metadata.log.segment.bytes", "1073741824", High, ReadOnly, AtLeast(8_388_608));
    public static readonly ConfigDefinition<long> MetadataLogSegmentMs = new("metadata.log.segment.ms", "604800000", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> MetadataMaxIdleIntervalMs =
        new("metadata.max.idle.interval.ms", "500", Low, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<long> MetadataMaxRetentionBytes =
        new("metadata.max.retention.bytes", "104857600", High, ReadOnly, null);
    public static readonly ConfigDefinition<long> MetadataMaxRetentionMs =
        new("metadata.max.retention.ms", "604800000", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> NodeId =
        new("node.id", null, High, ReadOnly, AtLeast(0)) { IsRequired = true, Scope = PropertyScope.Identity, IsOfOneNode = true };
    public static readonly ConfigDefinition<IReadOnlyList<string>> ProcessRoles =
        new("process.roles", null, High, ReadOnly, SomeOf("broker", "controller"))
        {
            IsRequired = true,
            Scope = PropertyScope.Identity,
            IsOfOneNode = true,
        };
    public static readonly ConfigDefinition<long> UncleanLeaderElectionIntervalMs =
        new("unclean.leader.election.interval.ms", "300000", Medium, ReadOnly, AtLeast(1)) { IsInternal = true };

    internal static readonly ConfigDefinition[] All =
    [
        AutoLeaderRebalanceEnable, BrokerHeartbeatIntervalMs, BrokerId, BrokerSessionTimeoutMs, ControllerListenerNames,
        ControllerQuorumAutoJoinEnable, ControllerQuorumBootstrapServers, ControllerQuorumElectionBackoffMaxMs,
        ControllerQuorumElectionTimeoutMs, ControllerQuorumFetchMaxBytes, ControllerQuorumFetchSnapshotMaxBytes,
        ControllerQuorumFetchTimeoutMs, ControllerQuorumRequestTimeoutMs, ControllerQuorumRetryBackoffMs, ControllerQuorumVoters,
        ControllerQuotaWindowNum, ControllerQuotaWindowSizeSeconds, InitialBrokerRegistrationTimeoutMs, InternalMetadataLogSegmentBytes,
        LeaderImbalanceCheckIntervalSeconds, MetadataLogDir, MetadataLogMaxRecordBytesBetweenSnapshots, MetadataLogMaxSnapshotIntervalMs,
        MetadataLogSegmentBytes, MetadataLogSegmentMs, MetadataMaxIdleIntervalMs, MetadataMaxRetentionBytes, MetadataMaxRetentionMs, NodeId,
        ProcessRoles, UncleanLeaderElectionIntervalMs,
        new("controller.performance.always.log.threshold.ms", ConfigType.Long, "2000", Medium, ReadOnly, AtLeast(0)) { IsInternal = true },
        new("controller.performance.sample.period.ms", ConfigType.Long, "60000", Medium, ReadOnly, AtLeast(100)) { IsInternal = true },
        new("controller.quorum.append.linger.ms", ConfigType.Int, "25", Medium, ReadOnly, AtLeast(0)),
        new("controller.socket.timeout.ms", ConfigType.Int, "30000", Medium, ReadOnly, null),
        new("internal.metadata.delete.delay.millis", ConfigType.Long, "60000", Low, ReadOnly, null) { IsInternal = true },
        new("internal.metadata.max.batch.size.in.bytes", ConfigType.Int, "8388608", Low, ReadOnly, null) { IsInternal = true },
        new("server.max.startup.time.ms", ConfigType.Long, "9223372036854775807", Medium, ReadOnly, AtLeast(0)) { IsInternal = true },
    ];
}
