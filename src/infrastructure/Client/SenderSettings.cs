using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>How records are sent. Names and defaults are those of Apache Kafka's producer.</summary>
public sealed record SenderSettings
{
    public const short AllReplicas = -1;

    public short Acks { get; init; } = AllReplicas;

    public CompressionType Codec { get; init; }

    /// <summary>Null for the codec's default.</summary>
    public int? CompressionLevel { get; init; }

    public Partitioning Partitioning { get; init; }

    /// <summary>How keys are hashed. It is called once, for the first key in a topic with several partitions.</summary>
    public Func<Partitioner> FindPartitioner { get; init; } = static () => Partitioner.Murmur2;

    /// <summary>Records not partitioned by key prefer partitions whose leader is in this rack; null for any rack.</summary>
    public string? Rack { get; init; }

    /// <summary>The most bytes of a batch with more than one record.</summary>
    public int BatchBytes { get; init; } = 16 * 1024;

    /// <summary>How long the leader may wait for the replicas.</summary>
    public int AckTimeoutMs { get; init; } = 30_000;

    public int Retries { get; init; } = int.MaxValue;

    /// <summary>How long a batch may be retried.</summary>
    public int DeliveryTimeoutMs { get; init; } = 120_000;

    /// <summary>The most bytes that wait to be sent. A larger record is refused without a request.</summary>
    public int RequestBytesMax { get; init; } = 1024 * 1024;

    /// <summary>How often metadata is refreshed to find new partitions.</summary>
    public int MetadataAgeMs { get; init; } = 300_000;

    public bool IsIdempotent { get; init; } = true;

    /// <summary>
    /// Whether a corrupt batch fails at once, and the valid records of a refused batch are sent again. Apache Kafka's producer retries
    /// the former and fails the latter.
    /// </summary>
    public bool IsOwnCommand { get; init; }

    /// <summary>The transactional id; null for a non-transactional producer.</summary>
    public string? TransactionalId { get; init; }

    public int TransactionTimeoutMs { get; init; } = 60_000;

    /// <summary>How long to wait for the topic to appear in metadata.</summary>
    public int TopicTimeoutMs { get; init; } = 60_000;
}
