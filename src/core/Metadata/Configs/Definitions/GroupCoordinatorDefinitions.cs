using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>The group coordinator and its offsets.</summary>
public static class GroupCoordinatorDefinitions
{
    public static readonly ConfigDefinition<bool> ErrorsDeadletterqueueAutoCreateTopicsEnable =
        new("errors.deadletterqueue.auto.create.topics.enable", "false", Medium, ClusterWide, null);
    public static readonly ConfigDefinition<string?> ErrorsDeadletterqueueTopicNamePrefix =
        new("errors.deadletterqueue.topic.name.prefix", "dlq.", Medium, ClusterWide, null);
    public static readonly ConfigDefinition<int> GroupConsumerAssignmentIntervalMs =
        new("group.consumer.assignment.interval.ms", "1000", Medium, ClusterWide, AtLeast(0));
    public static readonly ConfigDefinition<IReadOnlyList<string>> GroupConsumerAssignors =
        new("group.consumer.assignors", "uniform,range", Medium, ReadOnly, FilledList);
    public static readonly ConfigDefinition<int> GroupConsumerHeartbeatIntervalMs =
        new("group.consumer.heartbeat.interval.ms", "5000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupConsumerMaxAssignmentIntervalMs =
        new("group.consumer.max.assignment.interval.ms", "15000", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> GroupConsumerMaxHeartbeatIntervalMs =
        new("group.consumer.max.heartbeat.interval.ms", "15000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupConsumerMaxSessionTimeoutMs =
        new("group.consumer.max.session.timeout.ms", "60000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupConsumerMaxSize =
        new("group.consumer.max.size", "2147483647", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<string?> GroupConsumerMigrationPolicy =
        new("group.consumer.migration.policy", "bidirectional", Medium, ReadOnly,
            OneOfAnyCase("DISABLED", "DOWNGRADE", "UPGRADE", "BIDIRECTIONAL"));
    public static readonly ConfigDefinition<int> GroupConsumerMinAssignmentIntervalMs =
        new("group.consumer.min.assignment.interval.ms", "0", Medium, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<int> GroupConsumerMinHeartbeatIntervalMs =
        new("group.consumer.min.heartbeat.interval.ms", "5000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupConsumerMinSessionTimeoutMs =
        new("group.consumer.min.session.timeout.ms", "45000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupConsumerRegexRefreshIntervalMs =
        new("group.consumer.regex.refresh.interval.ms", "600000", Medium, ReadOnly, AtLeast(10_000)) { IsInternal = true };
    public static readonly ConfigDefinition<int> GroupConsumerSessionTimeoutMs =
        new("group.consumer.session.timeout.ms", "45000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupCoordinatorAppendLingerMs =
        new("group.coordinator.append.linger.ms", "-1", Medium, ReadOnly, AtLeast(-1));
    public static readonly ConfigDefinition<int> GroupCoordinatorCachedBufferMaxBytes =
        new("group.coordinator.cached.buffer.max.bytes", "1048588", Medium, ClusterWide, AtLeast(524_288));
    public static readonly ConfigDefinition<IReadOnlyList<string>> GroupCoordinatorRebalanceProtocols =
        new("group.coordinator.rebalance.protocols", "classic,consumer,streams", Medium, ReadOnly,
            SomeOf("consumer", "classic", "share", "streams"));
    public static readonly ConfigDefinition<int> GroupCoordinatorThreads =
        new("group.coordinator.threads", "4", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupInitialRebalanceDelayMs =
        new("group.initial.rebalance.delay.ms", "3000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<int> GroupMaxSessionTimeoutMs =
        new("group.max.session.timeout.ms", "1800000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<int> GroupMaxSize = new("group.max.size", "2147483647", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> GroupMinSessionTimeoutMs =
        new("group.min.session.timeout.ms", "6000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<int> OffsetMetadataMaxBytes = new("offset.metadata.max.bytes", "4096", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> OffsetsCommitTimeoutMs =
        new("offsets.commit.timeout.ms", "5000", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> OffsetsLoadBufferSize =
        new("offsets.load.buffer.size", "5242880", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<long> OffsetsRetentionCheckIntervalMs =
        new("offsets.retention.check.interval.ms", "600000", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> OffsetsRetentionMinutes =
        new("offsets.retention.minutes", "10080", High, ReadOnly, AtLeast(1)) { MustMatch = true };
    public static readonly ConfigDefinition<int> OffsetsTopicCompressionCodec =
        new("offsets.topic.compression.codec", "0", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> OffsetsTopicNumPartitions =
        new("offsets.topic.num.partitions", "50", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<short> OffsetsTopicReplicationFactor =
        new("offsets.topic.replication.factor", "3", High, ReadOnly, AtLeast(1));

    internal static readonly ConfigDefinition[] All =
    [
        ErrorsDeadletterqueueAutoCreateTopicsEnable, ErrorsDeadletterqueueTopicNamePrefix, GroupConsumerAssignmentIntervalMs,
        GroupConsumerAssignors, GroupConsumerHeartbeatIntervalMs, GroupConsumerMaxAssignmentIntervalMs, GroupConsumerMaxHeartbeatIntervalMs,
        GroupConsumerMaxSessionTimeoutMs, GroupConsumerMaxSize, GroupConsumerMigrationPolicy, GroupConsumerMinAssignmentIntervalMs,
        GroupConsumerMinHeartbeatIntervalMs, GroupConsumerMinSessionTimeoutMs, GroupConsumerRegexRefreshIntervalMs,
        GroupConsumerSessionTimeoutMs, GroupCoordinatorAppendLingerMs, GroupCoordinatorCachedBufferMaxBytes,
        GroupCoordinatorRebalanceProtocols, GroupCoordinatorThreads, GroupInitialRebalanceDelayMs, GroupMaxSessionTimeoutMs, GroupMaxSize,
        GroupMinSessionTimeoutMs, OffsetMetadataMaxBytes, OffsetsCommitTimeoutMs, OffsetsLoadBufferSize, OffsetsRetentionCheckIntervalMs,
        OffsetsRetentionMinutes, OffsetsTopicCompressionCodec, OffsetsTopicNumPartitions, OffsetsTopicReplicationFactor,
        new("group.consumer.assignor.offload.enable", ConfigType.Boolean, "true", Medium, ClusterWide, null) { IsInternal = true },
        new("group.coordinator.background.threads", ConfigType.Int, "2", High, ReadOnly, AtLeast(1)),
        new("offsets.topic.segment.bytes", ConfigType.Int, "104857600", High, ReadOnly, AtLeast(1)),
    ];
}
