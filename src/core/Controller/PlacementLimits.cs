namespace KafkaCompatBroker.Controller;

/// <summary>The limits on new partitions that a tool can check without asking the controller.</summary>
public static class PlacementLimits
{
    /// <summary>Largest number of partitions in one request, a bound on the size of one atomic write.</summary>
    public const int PartitionsMax = 10_000;

    /// <summary>Why so many brokers are too few; null if they are enough.</summary>
    public static string? CheckFactor(int replicationFactor, int brokers) => replicationFactor <= brokers ? null
        : $"The target replication factor of {replicationFactor} cannot be reached because only {brokers} broker(s) are "
            + "registered or some brokers have all their log directories cordoned.";
}
