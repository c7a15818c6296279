using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>The broker's properties that a group coordinator acts on. Times are in milliseconds.</summary>
public sealed record GroupSettings
{
    private const int MillisecondsInMinute = 60_000;

    /// <summary>Minimum session timeout that a member of a classic group may request.</summary>
    public int MinSessionTimeoutMs { get; init; } = 6_000;

    /// <summary>Maximum session timeout that a member of a classic group may request.</summary>
    public int MaxSessionTimeoutMs { get; init; } = 1_800_000;

    /// <summary>How long the first rebalance of an empty classic group waits for more members.</summary>
    public int InitialRebalanceDelayMs { get; init; } = 3_000;

    /// <summary>Maximum number of members of a classic group.</summary>
    public int MaxSize { get; init; } = int.MaxValue;

    /// <summary>Bytes of metadata that may be committed with an offset.</summary>
    public int OffsetMetadataMaxBytes { get; init; } = 4_096;

    /// <summary>How long unused offsets are retained.</summary>
    public long OffsetsRetentionMs { get; init; } = 10_080L * MillisecondsInMinute;

    /// <summary>How often the coordinator checks for expired offsets.</summary>
    public long OffsetsRetentionCheckIntervalMs { get; init; } = 600_000;

    public int ConsumerSessionTimeoutMs { get; init; } = 45_000;

    public int ConsumerMinSessionTimeoutMs { get; init; } = 45_000;

    public int ConsumerMaxSessionTimeoutMs { get; init; } = 60_000;

    public int ConsumerHeartbeatIntervalMs { get; init; } = 5_000;

    public int ConsumerMinHeartbeatIntervalMs { get; init; } = 5_000;

    public int ConsumerMaxHeartbeatIntervalMs { get; init; } = 15_000;

    public int ConsumerAssignmentIntervalMs { get; init; } = 1_000;

    public int ConsumerMinAssignmentIntervalMs { get; init; }

    public int ConsumerMaxAssignmentIntervalMs { get; init; } = 15_000;

    public int ConsumerMaxSize { get; init; } = int.MaxValue;

    /// <summary>Names of the server-side assignors; the first is the default.</summary>
    public IReadOnlyList<string> ConsumerAssignors { get; init; } = ["uniform", "range"];

    public GroupMigrationPolicy ConsumerMigrationPolicy { get; init; } = GroupMigrationPolicy.Bidirectional;

    public int ConsumerRegexRefreshIntervalMs { get; init; } = 600_000;

    /// <summary>Session timeout of share group members.</summary>
    public int ShareSessionTimeoutMs { get; init; } = 45_000;

    public int ShareMinSessionTimeoutMs { get; init; } = 45_000;

    public int ShareMaxSessionTimeoutMs { get; init; } = 60_000;

    public int ShareHeartbeatIntervalMs { get; init; } = 5_000;

    public int ShareMinHeartbeatIntervalMs { get; init; } = 5_000;

    public int ShareMaxHeartbeatIntervalMs { get; init; } = 15_000;

    public int ShareAssignmentIntervalMs { get; init; } = 1_000;

    public int ShareMinAssignmentIntervalMs { get; init; }

    public int ShareMaxAssignmentIntervalMs { get; init; } = 15_000;

    public int ShareMaxSize { get; init; } = 200;

    /// <summary>Delay before a pending initialization of share-partition state is retried.</summary>
    public int ShareInitializeRetryIntervalMs { get; init; } = 30_000;

    /// <summary>Session timeout of streams group members.</summary>
    public int StreamsSessionTimeoutMs { get; init; } = 45_000;

    public int StreamsMinSessionTimeoutMs { get; init; } = 45_000;

    public int StreamsMaxSessionTimeoutMs { get; init; } = 60_000;

    public int StreamsHeartbeatIntervalMs { get; init; } = 5_000;

    public int StreamsMinHeartbeatIntervalMs { get; init; } = 5_000;

    public int StreamsMaxHeartbeatIntervalMs { get; init; } = 15_000;

    public int StreamsAssignmentIntervalMs { get; init; } = 1_000;

    public int StreamsMinAssignmentIntervalMs { get; init; }

    public int StreamsMaxAssignmentIntervalMs { get; init; } = 15_000;

    /// <summary>How long the first rebalance of an empty streams group waits for more members.</summary>
    public int StreamsInitialRebalanceDelayMs { get; init; } = 3_000;

    public int StreamsMaxSize { get; init; } = int.MaxValue;

    /// <summary>Number of standby replicas of each task's state.</summary>
    public int StreamsStandbyReplicas { get; init; }

    public int StreamsMaxStandbyReplicas { get; init; } = 2;

    /// <summary>Keys of the client tags in which the processes that keep the same state are to differ.</summary>
    public IReadOnlyList<string> StreamsRackTags { get; init; } = [];

    /// <summary>How often members report their task offsets.</summary>
    public int StreamsTaskOffsetIntervalMs { get; init; } = 60_000;

    public int StreamsMinTaskOffsetIntervalMs { get; init; } = 15_000;

    /// <summary>The maximum lag, in records, at which a task's state counts as caught up.</summary>
    public long StreamsAcceptableRecoveryLag { get; init; } = 10_000;

    /// <summary>Whether members are asked to describe their topologies (KIP-1331).</summary>
    public bool StreamsKeepDescriptions { get; init; }

    /// <summary>Protocols that the coordinator serves, as in group.coordinator.rebalance.protocols.</summary>
    public IReadOnlyList<string> RebalanceProtocols { get; init; } = ["classic", "consumer", "streams"];

    /// <summary>Takes the settings from the effective properties of a broker.</summary>
    public static GroupSettings From(ConfigValues values) => new()
    {
        MinSessionTimeoutMs = values.Int("group.min.session.timeout.ms"),
        MaxSessionTimeoutMs = values.Int("group.max.session.timeout.ms"),
        InitialRebalanceDelayMs = values.Int("group.initial.rebalance.delay.ms"),
        MaxSize = values.Int("group.max.size"),
        OffsetMetadataMaxBytes = values.Int("offset.metadata.max.bytes"),
        OffsetsRetentionMs = (long)values.Int("offsets.retention.minutes") * MillisecondsInMinute,
        OffsetsRetentionCheckIntervalMs = values.Long("offsets.retention.check.interval.ms"),
        ConsumerSessionTimeoutMs = values.Int("group.consumer.session.timeout.ms"),
        ConsumerMinSessionTimeoutMs = values.Int("group.consumer.min.session.timeout.ms"),
        ConsumerMaxSessionTimeoutMs = values.Int("group.consumer.max.session.timeout.ms"),
        ConsumerHeartbeatIntervalMs = values.Int("group.consumer.heartbeat.interval.ms"),
        ConsumerMinHeartbeatIntervalMs = values.Int("group.consumer.min.heartbeat.interval.ms"),
        ConsumerMaxHeartbeatIntervalMs = values.Int("group.consumer.max.heartbeat.interval.ms"),
        ConsumerAssignmentIntervalMs = values.Int("group.consumer.assignment.interval.ms"),
        ConsumerMinAssignmentIntervalMs = values.Int("group.consumer.min.assignment.interval.ms"),
        ConsumerMaxAssignmentIntervalMs = values.Int("group.consumer.max.assignment.interval.ms"),
        ConsumerMaxSize = values.Int("group.consumer.max.size"),
        ConsumerAssignors = values.List("group.consumer.assignors"),
        ConsumerMigrationPolicy = Enum.Parse<GroupMigrationPolicy>(values.Text("group.consumer.migration.policy") ?? "", ignoreCase: true),
        ConsumerRegexRefreshIntervalMs = values.Int("group.consumer.regex.refresh.interval.ms"),
        ShareSessionTimeoutMs = values.Int("group.share.session.timeout.ms"),
        ShareMinSessionTimeoutMs = values.Int("group.share.min.session.timeout.ms"),
        ShareMaxSessionTimeoutMs = values.Int("group.share.max.session.timeout.ms"),
        ShareHeartbeatIntervalMs = values.Int("group.share.heartbeat.interval.ms"),
        ShareMinHeartbeatIntervalMs = values.Int("group.share.min.heartbeat.interval.ms"),
        ShareMaxHeartbeatIntervalMs = values.Int("group.share.max.heartbeat.interval.ms"),
        ShareAssignmentIntervalMs = values.Int("group.share.assignment.interval.ms"),
        ShareMinAssignmentIntervalMs = values.Int("group.share.min.assignment.interval.ms"),
        ShareMaxAssignmentIntervalMs = values.Int("group.share.max.assignment.interval.ms"),
        ShareMaxSize = values.Int("group.share.max.size"),
        ShareInitializeRetryIntervalMs = values.Int("group.share.initialize.retry.interval.ms"),
        StreamsSessionTimeoutMs = values.Int("group.streams.session.timeout.ms"),
        StreamsMinSessionTimeoutMs = values.Int("group.streams.min.session.timeout.ms"),
        StreamsMaxSessionTimeoutMs = values.Int("group.streams.max.session.timeout.ms"),
        StreamsHeartbeatIntervalMs = values.Int("group.streams.heartbeat.interval.ms"),
        StreamsMinHeartbeatIntervalMs = values.Int("group.streams.min.heartbeat.interval.ms"),
        StreamsMaxHeartbeatIntervalMs = values.Int("group.streams.max.heartbeat.interval.ms"),
        StreamsAssignmentIntervalMs = values.Int("group.streams.assignment.interval.ms"),
        StreamsMinAssignmentIntervalMs = values.Int("group.streams.min.assignment.interval.ms"),
        StreamsMaxAssignmentIntervalMs = values.Int("group.streams.max.assignment.interval.ms"),
        StreamsInitialRebalanceDelayMs = values.Int("group.streams.initial.rebalance.delay.ms"),
        StreamsMaxSize = values.Int("group.streams.max.size"),
        StreamsStandbyReplicas = values.Int("group.streams.num.standby.replicas"),
        StreamsMaxStandbyReplicas = values.Int("group.streams.max.standby.replicas"),
        StreamsRackTags = values.List("group.streams.rack.aware.assignment.tags"),
        StreamsTaskOffsetIntervalMs = values.Int("group.streams.task.offset.interval.ms"),
        StreamsMinTaskOffsetIntervalMs = values.Int("group.streams.min.task.offset.interval.ms"),
        StreamsAcceptableRecoveryLag = values.Long("group.streams.acceptable.recovery.lag"),
        StreamsKeepDescriptions = values.Text("group.streams.topology.description.plugin.class") is not null,
        RebalanceProtocols = values.List("group.coordinator.rebalance.protocols"),
    };
}
