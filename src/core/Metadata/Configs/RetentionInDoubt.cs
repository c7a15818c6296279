using static KafkaCompatBroker.Metadata.Configs.Definitions.TopicDefinitions;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>
/// The fallback of a topic with an unusable value that decides what it deletes. The next source might delete what that value was meant to
/// keep, so the topic deletes nothing.
/// </summary>
internal static class RetentionInDoubt
{
    public static readonly ConfigDefinition[] Causes =
    [
        CleanupPolicy, RetentionMs, RetentionBytes, LocalRetentionMs, LocalRetentionBytes, DeleteRetentionMs, MinCompactionLagMs,
        MaxCompactionLagMs, MessageTimestampType, RemoteStorageEnable, RemoteLogCopyDisable, RemoteLogDeleteOnDisable,
    ];

    // The policy stays, so that a compacted topic still refuses records without a key.
    private static readonly Dictionary<string, object?> Keeping = new(StringComparer.Ordinal)
    {
        [RetentionMs.Name] = -1L,
        [RetentionBytes.Name] = -1L,
        [DeleteRetentionMs.Name] = long.MaxValue,
        [MinCompactionLagMs.Name] = long.MaxValue,
        [MaxCompactionLagMs.Name] = long.MaxValue,
        [RemoteLogDeleteOnDisable.Name] = false,
    };

    public static ConfigValues KeepEverything(ConfigValues values) => new(Keeping, values);
}
