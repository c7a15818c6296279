using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>The objects of another cluster in the same bucket. The simulated brokers have tier.garbage=delete.</summary>
internal static class SecondCluster
{
    public static string[] Objects { get; } =
    [
        ".kafka-clusters/second.cluster",
        $"kafka-tiered-storage/{ClusterHistory.Topic}-0-{new Uuid(9, 1)}/{0:D20}-{new Uuid(9, 2)}.log",
    ];
}
