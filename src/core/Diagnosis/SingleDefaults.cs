using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Diagnosis;

/// <summary>Finds the properties of a node that give new topics one replica.</summary>
public static class SingleDefaults
{
    private static readonly (string Property, string? Topic)[] Factors =
    [
        (ReplicationDefinitions.DefaultReplicationFactor.Name, null),
        (GroupCoordinatorDefinitions.OffsetsTopicReplicationFactor.Name, TopicName.GroupMetadata),
        (TransactionDefinitions.TransactionStateLogReplicationFactor.Name, TopicName.TransactionState),
        (ShareAndStreamsDefinitions.ShareCoordinatorStateTopicReplicationFactor.Name, TopicName.ShareGroupState),
    ];

    /// <param name="brokers">How many the cluster has.</param>
    /// <param name="valueOf">The value of a property on the node.</param>
    /// <param name="exists">Whether a topic exists. The property of an internal one then no longer matters.</param>
    public static string[] Find(int brokers, Func<string, string?> valueOf, Func<string, bool> exists) => Factors
        .Where(factor => brokers > 1 && valueOf(factor.Property) == "1" && (factor.Topic is null || !exists(factor.Topic)))
        .ToArray(static factor => factor.Property);
}
