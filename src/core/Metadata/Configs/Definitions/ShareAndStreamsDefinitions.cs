using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>Share groups (KIP-932) and streams groups (KIP-1071).</summary>
public static class ShareAndStreamsDefinitions
{
    public static readonly ConfigDefinition<int> GroupShareAssignmentIntervalMs =
        new("group.share.assignment.interval.ms", "1000", Medium, ClusterWide, AtLeast(0));
    public static readonly ConfigDefinition<IReadOnlyList<string>> GroupShareAssignors =
        new("group.share.assignors", "simple", Medium, ReadOnly, FilledList);
    public static readonly ConfigDefinition<int> GroupShareDeliveryCountLimit =
        new("group.share.delivery.count.limit", "5", Medium, ReadOnly, Between(2, 10));
    public static readonly ConfigDefinition<string?> GroupShareDlqManagerClassName =
        new("group.share.dlq.manager.class.name", "org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager", Medium, ReadOnly, null)
        {
            IsInternal = true,
        };
    public static readonly ConfigDefinition<int> GroupShareHeartbeatIntervalMs =
        new("group.share.heartbeat.interval.ms", "5000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupShareInitializeRetryIntervalMs =
        new("group.share.initialize.retry.interval.ms", "30000", Low, ReadOnly, AtLeast(1)) { IsInternal = true };
    public static readonly ConfigDefinition<int> GroupShareMaxAssignmentIntervalMs =
        new("group.share.max.assignment.interval.ms", "15000", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> GroupShareMaxDeliveryCountLimit =
        new("group.share.max.delivery.count.limit", "10", Medium, ReadOnly, Between(5, 25));
    public static readonly ConfigDefinition<int> GroupShareMaxHeartbeatIntervalMs =
        new("group.share.max.heartbeat.interval.ms", "15000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupShareMaxPartitionMaxRecordLocks =
        new("group.share.max.partition.max.record.locks", "4000", Medium, ReadOnly, Between(2000, 10_000));
    public static readonly ConfigDefinition<int> GroupShareMaxRecordLockDurationMs =
        new("group.share.max.record.lock.duration.ms", "60000", Medium, ReadOnly, Between(30_000, 3_600_000));
    public static readonly ConfigDefinition<int> GroupShareMaxSessionTimeoutMs =
        new("group.share.max.session.timeout.ms", "60000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupShareMaxShareSessions =
        new("group.share.max.share.sessions", "2000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupShareMaxSize = new("group.share.max.size", "200", Medium, ReadOnly, Between(1, 1000));
    public static readonly ConfigDefinition<int> GroupShareMinAssignmentIntervalMs =
        new("group.share.min.assignment.interval.ms", "0", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> GroupShareMinDeliveryCountLimit =
        new("group.share.min.delivery.count.limit", "2", Medium, ReadOnly, Between(2, 5));
    public static readonly ConfigDefinition<int> GroupShareMinHeartbeatIntervalMs =
        new("group.share.min.heartbeat.interval.ms", "5000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupShareMinPartitionMaxRecordLocks =
        new("group.share.min.partition.max.record.locks", "100", Medium, ReadOnly, Between(100, 2000));
    public static readonly ConfigDefinition<int> GroupShareMinRecordLockDurationMs =
        new("group.share.min.record.lock.duration.ms", "15000", Medium, ReadOnly, Between(1000, 30_000));
    public static readonly ConfigDefinition<int> GroupShareMinSessionTimeoutMs =
        new("group.share.min.session.timeout.ms", "45000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupSharePartitionMaxRecordLocks =
        new("group.share.partition.max.record.locks", "2000", Medium, ReadOnly, Between(100, 10_000));
    public static readonly ConfigDefinition<string?> GroupSharePersisterClassName =
        new("group.share.persister.class.name", "org.apache.kafka.server.share.persister.DefaultStatePersister", Medium, ReadOnly, null)
        {
            IsInternal = true,
        };
    public static readonly ConfigDefinition<int> GroupShareRecordLockDurationMs =
        new("group.share.record.lock.duration.ms", "30000", Medium, ReadOnly, Between(1000, 3_600_000));
    public static readonly ConfigDefinition<int> GroupShareSessionTimeoutMs =
        new("group.share.session.timeout.ms", "45000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<long> GroupStreamsAcceptableRecoveryLag =
        new("group.streams.acceptable.recovery.lag", "10000", Medium, ReadOnly, AtLeast(0)) { IsInternal = true };
    public static readonly ConfigDefinition<int> GroupStreamsAssignmentIntervalMs =
        new("group.streams.assignment.interval.ms", "1000", Medium, ClusterWide, AtLeast(0));
    public static readonly ConfigDefinition<IReadOnlyList<string>> GroupStreamsAssignors =
        new("group.streams.assignors", "sticky", Medium, ReadOnly, FilledList);
    public static readonly ConfigDefinition<int> GroupStreamsHeartbeatIntervalMs =
        new("group.streams.heartbeat.interval.ms", "5000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupStreamsInitialRebalanceDelayMs =
        new("group.streams.initial.rebalance.delay.ms", "3000", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> GroupStreamsMaxAssignmentIntervalMs =
        new("group.streams.max.assignment.interval.ms", "15000", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> GroupStreamsMaxHeartbeatIntervalMs =
        new("group.streams.max.heartbeat.interval.ms", "15000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupStreamsMaxSessionTimeoutMs =
        new("group.streams.max.session.timeout.ms", "60000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupStreamsMaxSize =
        new("group.streams.max.size", "2147483647", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupStreamsMaxStandbyReplicas =
        new("group.streams.max.standby.replicas", "2", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> GroupStreamsMinAssignmentIntervalMs =
        new("group.streams.min.assignment.interval.ms", "0", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> GroupStreamsMinHeartbeatIntervalMs =
        new("group.streams.min.heartbeat.interval.ms", "5000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupStreamsMinSessionTimeoutMs =
        new("group.streams.min.session.timeout.ms", "45000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupStreamsMinTaskOffsetIntervalMs =
        new("group.streams.min.task.offset.interval.ms", "15000", Medium, ReadOnly, AtLeast(1)) { IsInternal = true };
    public static readonly ConfigDefinition<int> GroupStreamsNumStandbyReplicas =
        new("group.streams.num.standby.replicas", "0", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<IReadOnlyList<string>> GroupStreamsRackAwareAssignmentTags =
        new("group.streams.rack.aware.assignment.tags", "", Low, ReadOnly, AnyList);
    public static readonly ConfigDefinition<int> GroupStreamsSessionTimeoutMs =
        new("group.streams.session.timeout.ms", "45000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupStreamsTaskOffsetIntervalMs =
        new("group.streams.task.offset.interval.ms", "60000", Medium, ReadOnly, AtLeast(1)) { IsInternal = true };
    public static readonly ConfigDefinition<string?> GroupStreamsTopologyDescriptionPluginClass =
        new("group.streams.topology.description.plugin.class", null, Medium, ReadOnly, null) { Type = ConfigType.Class };
    public static readonly ConfigDefinition<int> ShareCoordinatorAppendLingerMs =
        new("share.coordinator.append.linger.ms", "-1", Medium, ReadOnly, AtLeast(-1));
    public static readonly ConfigDefinition<int> ShareCoordinatorCachedBufferMaxBytes =
        new("share.coordinator.cached.buffer.max.bytes", "1048588", Medium, ClusterWide, AtLeast(524_288));
    public static readonly ConfigDefinition<int> ShareCoordinatorColdPartitionSnapshotIntervalMs =
        new("share.coordinator.cold.partition.snapshot.interval.ms", "300000", Low, ReadOnly, AtLeast(1)) { IsInternal = true };
    public static readonly ConfigDefinition<int> ShareCoordinatorLoadBufferSize =
        new("share.coordinator.load.buffer.size", "5242880", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> ShareCoordinatorSnapshotUpdateRecordsPerSnapshot =
        new("share.coordinator.snapshot.update.records.per.snapshot", "500", Medium, ReadOnly, Between(0, 500));
    public static readonly ConfigDefinition<int> ShareCoordinatorStateTopicCompressionCodec =
        new("share.coordinator.state.topic.compression.codec", "0", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> ShareCoordinatorStateTopicNumPartitions =
        new("share.coordinator.state.topic.num.partitions", "50", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> ShareCoordinatorStateTopicPruneIntervalMs =
        new("share.coordinator.state.topic.prune.interval.ms", "300000", Low, ReadOnly, AtLeast(1)) { IsInternal = true };
    public static readonly ConfigDefinition<short> ShareCoordinatorStateTopicReplicationFactor =
        new("share.coordinator.state.topic.replication.factor", "3", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> ShareCoordinatorThreads =
        new("share.coordinator.threads", "1", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> ShareCoordinatorWriteTimeoutMs =
        new("share.coordinator.write.timeout.ms", "5000", High, ReadOnly, AtLeast(1));

    internal static readonly ConfigDefinition[] All =
    [
        GroupShareAssignmentIntervalMs, GroupShareAssignors, GroupShareDeliveryCountLimit, GroupShareDlqManagerClassName,
        GroupShareHeartbeatIntervalMs, GroupShareInitializeRetryIntervalMs, GroupShareMaxAssignmentIntervalMs,
        GroupShareMaxDeliveryCountLimit, GroupShareMaxHeartbeatIntervalMs, GroupShareMaxPartitionMaxRecordLocks,
        GroupShareMaxRecordLockDurationMs, GroupShareMaxSessionTimeoutMs, GroupShareMaxShareSessions, GroupShareMaxSize,
        GroupShareMinAssignmentIntervalMs, GroupShareMinDeliveryCountLimit, GroupShareMinHeartbeatIntervalMs,
        GroupShareMinPartitionMaxRecordLocks, GroupShareMinRecordLockDurationMs, GroupShareMinSessionTimeoutMs,
        GroupSharePartitionMaxRecordLocks, GroupSharePersisterClassName, GroupShareRecordLockDurationMs, GroupShareSessionTimeoutMs,
        GroupStreamsAcceptableRecoveryLag, GroupStreamsAssignmentIntervalMs, GroupStreamsAssignors, GroupStreamsHeartbeatIntervalMs,
        GroupStreamsInitialRebalanceDelayMs, GroupStreamsMaxAssignmentIntervalMs, GroupStreamsMaxHeartbeatIntervalMs,
        GroupStreamsMaxSessionTimeoutMs, GroupStreamsMaxSize, GroupStreamsMaxStandbyReplicas, GroupStreamsMinAssignmentIntervalMs,
        GroupStreamsMinHeartbeatIntervalMs, GroupStreamsMinSessionTimeoutMs, GroupStreamsMinTaskOffsetIntervalMs,
        GroupStreamsNumStandbyReplicas, GroupStreamsRackAwareAssignmentTags, GroupStreamsSessionTimeoutMs, GroupStreamsTaskOffsetIntervalMs,
        GroupStreamsTopologyDescriptionPluginClass, ShareCoordinatorAppendLingerMs, ShareCoordinatorCachedBufferMaxBytes,
        ShareCoordinatorColdPartitionSnapshotIntervalMs, ShareCoordinatorLoadBufferSize, ShareCoordinatorSnapshotUpdateRecordsPerSnapshot,
        ShareCoordinatorStateTopicCompressionCodec, ShareCoordinatorStateTopicNumPartitions, ShareCoordinatorStateTopicPruneIntervalMs,
        ShareCoordinatorStateTopicReplicationFactor, ShareCoordinatorThreads, ShareCoordinatorWriteTimeoutMs,
        new("group.share.assignor.offload.enable", ConfigType.Boolean, "true", Medium, ClusterWide, null) { IsInternal = true },
        new("group.streams.assignor.offload.enable", ConfigType.Boolean, "true", Medium, ClusterWide, null) { IsInternal = true },
        new("group.streams.max.warmup.replicas", ConfigType.Int, "20", Medium, ReadOnly, AtLeast(0)) { IsInternal = true },
        new("group.streams.num.warmup.replicas", ConfigType.Int, "2", Medium, ReadOnly, AtLeast(0)) { IsInternal = true },
        new("share.coordinator.state.topic.min.isr", ConfigType.Short, "2", High, ReadOnly, AtLeast(1)),
        new("share.coordinator.state.topic.segment.bytes", ConfigType.Int, "104857600", High, ReadOnly, AtLeast(1)),
        new("share.fetch.purgatory.purge.interval.requests", ConfigType.Int, "1000", Medium, ReadOnly, null),
    ];
}
