namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>The setting for deleted topics, which Apache Kafka does not have.</summary>
public static class DeletionDefinitions
{
    private const long YearMs = 365 * 86_400_000L;

    public static ConfigDefinition<long> KeepMs { get; } =
        new("delete.topic.keep.ms", "0", ConfigImportance.Medium, ConfigUpdateMode.ClusterWide, ConfigValidators.Between(0, YearMs))
        {
            Meaning = "How long a deleted topic can be restored, at most a year; 0 keeps nothing.",
        };

    internal static ConfigDefinition? Find(string name) => name == KeepMs.Name ? KeepMs : null;
}
