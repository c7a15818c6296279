namespace KafkaCompatBroker;

/// <summary>A topic to create.</summary>
public sealed class KafkaTopic
{
    /// <summary>The topic's name.</summary>
    public required string Name { get; set; }

    /// <summary>The number of partitions.</summary>
    public int Partitions { get; set; } = 1;

    /// <summary>The number of replicas of each partition; null for <c>default.replication.factor</c>.</summary>
    public short? ReplicationFactor { get; set; }

    /// <summary>Topic configs, such as <c>cleanup.policy</c>.</summary>
    public IDictionary<string, string> Properties { get; } = new Dictionary<string, string>(StringComparer.Ordinal);
}
