using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;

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
        MinSessionTimeoutMs = values.Get(GroupCoordinatorDefinitions.GroupMinSessionTimeoutMs),
        MaxSessionTimeoutMs = values.Get(GroupCoordinatorDefinitions.GroupMaxSessionTimeoutMs),
        InitialRebalanceDelayMs = values.Get(GroupCoordinatorDefinitions.GroupInitialRebalanceDelayMs),
        MaxSize = values.Get(GroupCoordinatorDefinitions.GroupMaxSize),
        OffsetMetadataMaxBytes = values.Get(GroupCoordinatorDefinitions.OffsetMetadataMaxBytes),
        OffsetsRetentionMs = (long)values.Get(GroupCoordinatorDefinitions.OffsetsRetentionMinutes) * MillisecondsInMinute,
        OffsetsRetentionCheckIntervalMs = values.Get(GroupCoordinatorDefinitions.OffsetsRetentionCheckIntervalMs),
        ConsumerSessionTimeoutMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerSessionTimeoutMs),
        ConsumerMinSessionTimeoutMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerMinSessionTimeoutMs),
        ConsumerMaxSessionTimeoutMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerMaxSessionTimeoutMs),
        ConsumerHeartbeatIntervalMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerHeartbeatIntervalMs),
        ConsumerMinHeartbeatIntervalMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerMinHeartbeatIntervalMs),
        ConsumerMaxHeartbeatIntervalMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerMaxHeartbeatIntervalMs),
        ConsumerAssignmentIntervalMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerAssignmentIntervalMs),
        ConsumerMinAssignmentIntervalMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerMinAssignmentIntervalMs),
        ConsumerMaxAssignmentIntervalMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerMaxAssignmentIntervalMs),
        ConsumerMaxSize = values.Get(GroupCoordinatorDefinitions.GroupConsumerMaxSize),
        ConsumerAssignors = values.Get(GroupCoordinatorDefinitions.GroupConsumerAssignors),
        ConsumerMigrationPolicy =
            Enum.Parse<GroupMigrationPolicy>(values.Get(GroupCoordinatorDefinitions.GroupConsumerMigrationPolicy) ?? "", ignoreCase: true),
        ConsumerRegexRefreshIntervalMs = values.Get(GroupCoordinatorDefinitions.GroupConsumerRegexRefreshIntervalMs),
        ShareSessionTimeoutMs = values.Get(ShareAndStreamsDefinitions.GroupShareSessionTimeoutMs),
        ShareMinSessionTimeoutMs = values.Get(ShareAndStreamsDefinitions.GroupShareMinSessionTimeoutMs),
        ShareMaxSessionTimeoutMs = values.Get(ShareAndStreamsDefinitions.GroupShareMaxSessionTimeoutMs),
        ShareHeartbeatIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupShareHeartbeatIntervalMs),
        ShareMinHeartbeatIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupShareMinHeartbeatIntervalMs),
        ShareMaxHeartbeatIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupShareMaxHeartbeatIntervalMs),
        ShareAssignmentIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupShareAssignmentIntervalMs),
        ShareMinAssignmentIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupShareMinAssignmentIntervalMs),
        ShareMaxAssignmentIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupShareMaxAssignmentIntervalMs),
        ShareMaxSize = values.Get(ShareAndStreamsDefinitions.GroupShareMaxSize),
        ShareInitializeRetryIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupShareInitializeRetryIntervalMs),
        StreamsSessionTimeoutMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsSessionTimeoutMs),
        StreamsMinSessionTimeoutMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsMinSessionTimeoutMs),
        StreamsMaxSessionTimeoutMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsMaxSessionTimeoutMs),
        StreamsHeartbeatIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsHeartbeatIntervalMs),
        StreamsMinHeartbeatIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsMinHeartbeatIntervalMs),
        StreamsMaxHeartbeatIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsMaxHeartbeatIntervalMs),
        StreamsAssignmentIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsAssignmentIntervalMs),
        StreamsMinAssignmentIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsMinAssignmentIntervalMs),
        StreamsMaxAssignmentIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsMaxAssignmentIntervalMs),
        StreamsInitialRebalanceDelayMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsInitialRebalanceDelayMs),
        StreamsMaxSize = values.Get(ShareAndStreamsDefinitions.GroupStreamsMaxSize),
        StreamsStandbyReplicas = values.Get(ShareAndStreamsDefinitions.GroupStreamsNumStandbyReplicas),
        StreamsMaxStandbyReplicas = values.Get(ShareAndStreamsDefinitions.GroupStreamsMaxStandbyReplicas),
        StreamsRackTags = values.Get(ShareAndStreamsDefinitions.GroupStreamsRackAwareAssignmentTags),
        StreamsTaskOffsetIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsTaskOffsetIntervalMs),
        StreamsMinTaskOffsetIntervalMs = values.Get(ShareAndStreamsDefinitions.GroupStreamsMinTaskOffsetIntervalMs),
        StreamsAcceptableRecoveryLag = values.Get(ShareAndStreamsDefinitions.GroupStreamsAcceptableRecoveryLag),
        StreamsKeepDescriptions = values.Get(ShareAndStreamsDefinitions.GroupStreamsTopologyDescriptionPluginClass) is not null,
        RebalanceProtocols = values.Get(GroupCoordinatorDefinitions.GroupCoordinatorRebalanceProtocols),
    };
}
