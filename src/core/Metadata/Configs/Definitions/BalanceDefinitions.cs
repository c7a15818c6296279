using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>The settings of the balancer, which Apache Kafka does not have.</summary>
public static class BalanceDefinitions
{
    public static ConfigDefinition<string> Mode { get; } =
        new("balance.mode", "manual", Medium, ClusterWide, OneOf("manual", "repair", "auto"))
        {
            Meaning = "With manual, the balancer moves replicas only when you run a command. With repair, it also replaces the replicas "
                + "of lost brokers and moves replicas off full disks; with auto, it also spreads replicas, disk usage and leaders "
                + "evenly.",
        };

    public static ConfigDefinition<long> BytesPerSecond { get; } =
        new("balance.bytes.per.second", "50000000", Medium, ClusterWide, Between(1_000, 1_000_000_000_000))
        {
            Meaning = "Throttle for replica moves into and out of each broker, in bytes per second.",
        };

    public static ConfigDefinition<long> LostAfterMs { get; } =
        new("balance.lost.after.ms", "1800000", Medium, ClusterWide, AtLeast(-1))
        {
            Meaning = "A broker that has been fenced for this long is considered lost; -1 disables this.",
        };

    public static ConfigDefinition<long> SettleMs { get; } =
        new("balance.settle.ms", "300000", Low, ClusterWide, Between(0, 86_400_000))
        {
            Meaning = "How long the balancer waits before it resumes balancing the load after a broker has been down or out of sync.",
        };

    public static ConfigDefinition<int> DiskPercent { get; } =
        new("balance.disk.percent", "80", Medium, ClusterWide, Between(10, 100))
        {
            Meaning = "Disk usage, in percent, above which the balancer moves replicas off a disk. A move must leave the destination "
                + "disk at least 5 percentage points below this limit.",
        };

    public static ConfigDefinition<string> ExcludedTopics { get; } =
        new("balance.topics.exclude", "", Low, ClusterWide, NamePattern.Validator)
        {
            Meaning = "Regular expression for topics to exclude from balancing. Their replicas are moved only to leave a drained or "
                + "lost broker, or to change the replication factor.",
        };

    public static ConfigDefinition[] All { get; } = [Mode, BytesPerSecond, LostAfterMs, SettleMs, DiskPercent, ExcludedTopics];

    internal static ConfigDefinition? Find(string name) =>
        name.StartsWith("balance.", StringComparison.Ordinal) ? Array.Find(All, definition => definition.Name == name) : null;
}
