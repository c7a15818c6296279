namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>The dynamic property for memory, which Apache Kafka does not have.</summary>
public static class MemoryDefinitions
{
    /// <summary>Less would not hold the partitions of the internal topics.</summary>
    public const long StateBytesMin = 4 * 1024 * 1024;

    public static ConfigDefinition<long> StateBytes { get; } = new(
        "state.memory.bytes", null, ConfigImportance.Low, ConfigUpdateMode.ClusterWide,
        ConfigValidators.BetweenOr(StateBytesMin, long.MaxValue, -1));
}
