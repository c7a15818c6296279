using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>General properties of the server: topics, quotas, metrics.</summary>
public static class ServerDefinitions
{
    public static readonly ConfigDefinition<bool> AutoCreateTopicsEnable =
        new("auto.create.topics.enable", "true", High, ReadOnly, null) { MustMatch = true };
    public static readonly ConfigDefinition<string?> BrokerRack =
        new("broker.rack", null, Medium, ReadOnly, null) { Scope = PropertyScope.Identity };
    public static readonly ConfigDefinition<bool> ControlledShutdownEnable =
        new("controlled.shutdown.enable", "true", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<bool> DeleteTopicEnable =
        new("delete.topic.enable", "true", High, ReadOnly, null) { MustMatch = true };
    public static readonly ConfigDefinition<int> NumPartitions = new("num.partitions", "1", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> QuotaWindowNum = new("quota.window.num", "11", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> QuotaWindowSizeSeconds = new("quota.window.size.seconds", "1", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> TelemetryMaxBytes = new("telemetry.max.bytes", "1048576", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<bool> UnstableApiVersionsEnable =
        new("unstable.api.versions.enable", "false", High, ReadOnly, null) { IsInternal = true };
    public static readonly ConfigDefinition<bool> UnstableFeatureVersionsEnable =
        new("unstable.feature.versions.enable", "false", High, ReadOnly, null) { IsInternal = true };

    internal static readonly ConfigDefinition[] All =
    [
        AutoCreateTopicsEnable, BrokerRack, ControlledShutdownEnable, DeleteTopicEnable, NumPartitions, QuotaWindowNum,
        QuotaWindowSizeSeconds, TelemetryMaxBytes, UnstableApiVersionsEnable, UnstableFeatureVersionsEnable,
        new("alter.config.policy.class.name", ConfigType.Class, null, Low, ReadOnly, null),
        new("background.threads", ConfigType.Int, "10", High, ClusterWide, AtLeast(1)),
        new("client.quota.callback.class", ConfigType.Class, null, Low, ReadOnly, null),
        new("config.providers", ConfigType.List, "", Low, ClusterWide, AnyList),
        new("create.topic.policy.class.name", ConfigType.Class, null, Low, ReadOnly, null),
        new("kafka.metrics.polling.interval.secs", ConfigType.Int, "10", Low, ReadOnly, AtLeast(1)),
        new("kafka.metrics.reporters", ConfigType.List, "", Low, ReadOnly, AnyList),
        new("metric.reporters", ConfigType.List, "org.apache.kafka.common.metrics.JmxReporter", Low, ClusterWide, AnyList),
        new("metrics.num.samples", ConfigType.Int, "2", Low, ReadOnly, AtLeast(1)),
        new("metrics.recording.level", ConfigType.String, "INFO", Low, ReadOnly, null),
        new("metrics.sample.window.ms", ConfigType.Long, "30000", Low, ReadOnly, AtLeast(1)),
    ];
}
