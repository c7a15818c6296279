using KafkaCompatBroker.Mirroring.Restores;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>The requests that only a destination gets.</summary>
public interface IMirrorCalls
{
    /// <summary>False for Apache Kafka and for older releases.</summary>
    bool AreServed();

    /// <summary>Those that are down count too.</summary>
    int CountBrokers();

    /// <summary>The value at one of the brokers; null if the user may not read it.</summary>
    string? ReadBrokerProperty(string name);

    /// <summary>What each broker that runs can take before it nears its reserve, and what it has of some copies.</summary>
    BrokerRoom[] ReadRoom(IReadOnlyList<MirrorData> begun);

    DescribeMirrorsResponse Describe();

    AlterMirrorsResponse Send(AlterMirrorsRequest request);

    /// <summary>Asks once which leaders have aborted the source's open transactions, and accept producers.</summary>
    TopicPartition[] FindWritable(IReadOnlyCollection<TopicPartition> partitions);

    void DeleteTopic(MirrorData note);
}
