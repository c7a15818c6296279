using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>The settings of the balancer, which Apache Kafka does not have.</summary>
public static class BalanceDefinitions
{
    public static ConfigDefinition Mode { get; } =
        new("balance.mode", ConfigType.String, "manual", Medium, ClusterWide, OneOf("manual", "repair", "auto"));

    public static ConfigDefinition BytesPerSecond { get; } =
        new("balance.bytes.per.second", ConfigType.Long, "50000000", Medium, ClusterWide, Between(1_000, 1_000_000_000_000));

    public static ConfigDefinition LostAfterMs { get; } =
        new("balance.lost.after.ms", ConfigType.Long, "1800000", Medium, ClusterWide, AtLeast(-1));

    public static ConfigDefinition SettleMs { get; } =
        new("balance.settle.ms", ConfigType.Long, "300000", Low, ClusterWide, Between(0, 86_400_000));

    public static ConfigDefinition DiskPercent { get; } =
        new("balance.disk.percent", ConfigType.Int, "80", Medium, ClusterWide, Between(10, 100));

    public static ConfigDefinition ExcludedTopics { get; } =
        new("balance.topics.exclude", ConfigType.String, "", Low, ClusterWide, NamePattern.Validator);

    private static ConfigDefinition[] All { get; } = [Mode, BytesPerSecond, LostAfterMs, SettleMs, DiskPercent, ExcludedTopics];

    internal static ConfigDefinition? Find(string name) =>
        name.StartsWith("balance.", StringComparison.Ordinal) ? Array.Find(All, definition => definition.Name == name) : null;
}
