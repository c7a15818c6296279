using KafkaCompatBroker.Protocol.Records;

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

    /// <summary>Records that no key places go to partitions whose leader is in this rack, if there are any; null for any rack.</summary>
    public string? Rack { get; init; }

    /// <summary>The most bytes of a batch with more than one record.</summary>
    public int BatchBytes { get; init; } = 16 * 1024;

    /// <summary>How long the leader may wait for the others.</summary>
    public int AckTimeoutMs { get; init; } = 30_000;

    public int Retries { get; init; } = int.MaxValue;

    /// <summary>How long a batch is tried at most.</summary>
    public int DeliveryTimeoutMs { get; init; } = 120_000;

    /// <summary>The most bytes that wait to be sent. A larger record is refused without a request.</summary>
    public int RequestBytesMax { get; init; } = 1024 * 1024;

    /// <summary>How often it looks for new partitions.</summary>
    public int MetadataAgeMs { get; init; } = 300_000;

    public bool IsIdempotent { get; init; } = true;

    /// <summary>Sends in transactions of this id; null without any.</summary>
    public string? TransactionalId { get; init; }

    public int TransactionTimeoutMs { get; init; } = 60_000;

    /// <summary>How long to wait for a topic that is not there.</summary>
    public int TopicTimeoutMs { get; init; } = 60_000;
}
