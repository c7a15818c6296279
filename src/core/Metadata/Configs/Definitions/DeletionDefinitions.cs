namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>The settings for deleted topics and keys, which Apache Kafka does not have.</summary>
public static class DeletionDefinitions
{
    private const long YearMs = 365 * 86_400_000L;

    public static ConfigDefinition<long> KeepMs { get; } =
        new("delete.topic.keep.ms", "0", ConfigImportance.Medium, ConfigUpdateMode.ClusterWide, ConfigValidators.Between(0, YearMs))
        {
            Meaning = "How long a deleted topic is kept so that it can be restored, up to a year. With 0, deleted topics are not kept.",
            MustMatch = true,
        };

    public static ConfigDefinition<long> TombstoneHoldMaxMs { get; } = new(
        "log.cleaner.tombstone.hold.max.ms", "2592000000", ConfigImportance.Low, ConfigUpdateMode.ClusterWide, ConfigValidators.AtLeast(0))
    {
        Meaning = "Maximum time beyond delete.retention.ms for which the cleaner keeps tombstones and transaction markers that a "
            + "replica may not have received. The default is 30 days; 0 gives Apache Kafka's behavior.",
    };

    public static IReadOnlyList<ConfigDefinition> All { get; } = [KeepMs, TombstoneHoldMaxMs];

    internal static long? LongestOf(ConfigDefinition setting) =>
        setting.Name == KeepMs.Name ? YearMs : setting.Name == TombstoneHoldMaxMs.Name ? long.MaxValue : null;

    internal static ConfigDefinition? Find(string name) => All.FirstOrDefault(setting => setting.Name == name);
}
