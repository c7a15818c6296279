using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>The rules for a topic's properties of tiered storage (KIP-405). The messages are Apache Kafka's.</summary>
internal static class TieredTopicRules
{
    private const long Unlimited = -1;
    private const long SameAsTotal = -2;

    /// <returns>Null if the values are allowed, else the reason.</returns>
    public static string? Check(ConfigValues topic, ConfigValues broker)
    {
        if (!topic.Get(TopicDefinitions.RemoteStorageEnable)) return null;
        if (!broker.Get(RemoteStorageDefinitions.RemoteLogStorageSystemEnable))
        {
            return "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.";
        }

        if (topic.Get(TopicDefinitions.CleanupPolicy) is not ([] or ["delete"]))
        {
            return "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.";
        }

        return CheckLocalRetention(topic, "bytes") ?? CheckLocalRetention(topic, "ms")
            ?? CheckCopyLag(topic, "bytes") ?? CheckCopyLag(topic, "ms")
            ?? CheckDisabledCopy(topic, "bytes") ?? CheckDisabledCopy(topic, "ms");
    }

    /// <summary>Switching off deletes the remote records, so it must be confirmed. Removing the property switches off too.</summary>
    public static string? CheckSwitchOff(IReadOnlyDictionary<string, string> before, ConfigValues after) =>
        bool.TryParse(before.GetValueOrDefault(TopicDefinitions.RemoteStorageEnable.Name), out bool wasEnabled) && wasEnabled
        && !after.Get(TopicDefinitions.RemoteStorageEnable) && !after.Get(TopicDefinitions.RemoteLogDeleteOnDisable)
            ? "It is invalid to disable remote storage without deleting remote data. If you want to keep the remote data and turn to read "
                + "only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable remote storage and "
                + "delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`."
            : null;

    private static (long Total, long Local) Retention(ConfigValues topic, string unit) => unit == "ms"
        ? (topic.Get(TopicDefinitions.RetentionMs), topic.Get(TopicDefinitions.LocalRetentionMs))
        : (topic.Get(TopicDefinitions.RetentionBytes), topic.Get(TopicDefinitions.LocalRetentionBytes));

    private static string? CheckLocalRetention(ConfigValues topic, string unit)
    {
        (long total, long local) = Retention(topic, unit);
        if (total < 0) return null;
        string invalid = $"Invalid value {local} for configuration local.retention.{unit}";
        return local == Unlimited ? $"{invalid}: Value must not be -1 as retention.{unit} value is set as {total}."
            : local > total ? $"{invalid}: Value must not be more than retention.{unit} property value: {total}" : null;
    }

    private static string? CheckCopyLag(ConfigValues topic, string unit)
    {
        (long total, long local) = Retention(topic, unit);
        long kept = local == SameAsTotal ? total : local;
        long lag = topic.Long($"remote.copy.lag.{unit}");
        return kept >= 0 && lag > kept
            ? $"Invalid value {lag} for configuration remote.copy.lag.{unit}: Value must not exceed local.retention.{unit} "
                + $"(effective value: {kept})"
            : null;
    }

    private static string? CheckDisabledCopy(ConfigValues topic, string unit)
    {
        (long total, long local) = Retention(topic, unit);
        return topic.Get(TopicDefinitions.RemoteLogCopyDisable) && local != SameAsTotal && local != total
            ? $"When `remote.log.copy.disable` is set to true, the `local.retention.{unit}` and `retention.{unit}` must be set to the "
                + "identical value because there will be no more logs copied to the remote storage."
            : null;
    }
}
