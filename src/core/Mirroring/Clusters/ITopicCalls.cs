using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>A topic in the metadata. The problem says why its records cannot be read.</summary>
public sealed record ListedTopic(string Name, Uuid Id, int Partitions, int ReplicationFactor, string? Problem)
{
    public int OfflinePartitions { get; init; }

    /// <summary>The sum over all partitions, which rises with every election.</summary>
    public long LeaderEpochs { get; init; }
}

public enum OffsetKind
{
    LogStart,
    HighWatermark,
    LastStable,
}

/// <summary>A transaction that has records in a partition from an offset on, and no marker.</summary>
public sealed record OpenTransaction(TopicPartition Partition, long Offset, long ProducerId, short ProducerEpoch, int CoordinatorEpoch);

/// <summary>Reads the topics and logs of a cluster.</summary>
public interface ITopicCalls
{
    /// <summary>All topics that the user may describe.</summary>
    ListedTopic[] List();

    /// <summary>Those names of which the cluster does not say that no topic has them, as when the user lacks DESCRIBE.</summary>
    string[] FindUndeleted(IReadOnlyCollection<string> names);

    /// <inheritdoc cref="LogRead"/>
    Fetched Read(TopicPartition partition, long offset, int bytesMax = 2 * 1024 * 1024);

    /// <summary>Whether each producer's transaction is being committed. One that no coordinator shows to the user is left out.</summary>
    Dictionary<long, bool> FindCommitting(IReadOnlyCollection<long> producerIds);

    /// <summary>The ids of the brokers that run; none unless they all serve HoldCommits.</summary>
    int[] ListCommitHolders();

    /// <summary>Asks some brokers once, all at the same time.</summary>
    Dictionary<int, HoldCommitsResponse> HoldCommits(Dictionary<int, HoldCommitsRequest> requests);

    /// <summary>Asks once. Every partition gets a result.</summary>
    Dictionary<TopicPartition, (long Offset, ErrorCode Error)> ListOffsets(IReadOnlyList<TopicPartition> partitions, OffsetKind kind);

    /// <summary>Asks once. A partition whose leader does not tell is left out.</summary>
    Dictionary<TopicPartition, OpenTransaction[]> FindOpenTransactions(IReadOnlyCollection<TopicPartition> partitions);

    /// <summary>The bytes of the largest replica of each partition. A user without DESCRIBE on the cluster gets none.</summary>
    Dictionary<TopicPartition, long> ReadSizes(IEnumerable<TopicPartition> partitions);
}
