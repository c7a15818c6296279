using System.Globalization;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>Reads producer settings from the properties of Apache Kafka's producer.</summary>
internal static class ProducerSettings
{
    private const string RoundRobinPartitioner = "org.apache.kafka.clients.producer.RoundRobinPartitioner";

    // Larger than Apache Kafka's default, since this client has one request in flight. A batch that a topic refuses is split and sent
    // again, which takes a response: with acks=0 Kafka's default applies.
    private const int AcknowledgedBatchBytes = 64 * 1024;

    /// <param name="context">Gets warnings.</param>
    /// <param name="properties">The properties of the producer.</param>
    /// <param name="supportsTransactions">Whether the tool commits transactions.</param>
    /// <exception cref="ToolFailure">A value is invalid or cannot be obeyed.</exception>
    public static SenderSettings Read(
        ToolContext context, IReadOnlyDictionary<string, string> properties, bool supportsTransactions = false)
    {
        ClientPropertyRules.CheckProducer(context, properties);
        SenderSettings standard = new();
        string acksText = ClientProperties.OneOf(properties, "acks", "all", "-1", "0", "1");
        short acks = acksText == "all" ? SenderSettings.AllReplicas : short.Parse(acksText, CultureInfo.InvariantCulture);
        string codec = ClientProperties.OneOf(properties, "compression.type", "none", "gzip", "snappy", "lz4", "zstd");
        int retries = Number("retries") ?? standard.Retries;
        bool isIdempotent = IsIdempotent(properties, acks, retries);
        int requestBytes = Math.Min(Number("max.request.size") ?? standard.RequestBytesMax, Number("buffer.memory") ?? int.MaxValue);
        Partitioning partitioning = ReadPartitioning(properties);
        return new SenderSettings
        {
            Acks = acks,
            Codec = Enum.Parse<CompressionType>(codec, ignoreCase: true),
            CompressionLevel = Number($"compression.{codec}.level") is { } level && (codec, level) != ("gzip", -1) ? level : null,
            IsIdempotent = isIdempotent,
            IsOwnCommand = context.IsOwnCommand,
            Partitioning = partitioning,
            Rack = partitioning == Partitioning.RoundRobin ? null : ReadRack(properties),
            BatchBytes = Math.Min(requestBytes, Number("batch.size") ?? (acks == 0 ? standard.BatchBytes : AcknowledgedBatchBytes)),
            RequestBytesMax = requestBytes,
            AckTimeoutMs = Number("request.timeout.ms") ?? standard.AckTimeoutMs,
            DeliveryTimeoutMs = Number("delivery.timeout.ms") ?? standard.DeliveryTimeoutMs,
            Retries = retries,
            TopicTimeoutMs = Number("max.block.ms") ?? standard.TopicTimeoutMs,
            MetadataAgeMs = Number("metadata.max.age.ms") ?? standard.MetadataAgeMs,
            TransactionalId = ReadTransactionalId(properties, supportsTransactions, isIdempotent),
            TransactionTimeoutMs = Number("transaction.timeout.ms") ?? standard.TransactionTimeoutMs,
        };

        int? Number(string name) => ClientProperties.Whole(properties, name);
    }

    /// <summary>Obeys librdkafka's property <c>partitioner</c>. Without it, the sample is asked.</summary>
    /// <exception cref="ToolFailure">The value is unknown, or a property of Java's producer contradicts it.</exception>
    public static SenderSettings WithPartitioner(SenderSettings settings, IReadOnlyDictionary<string, string> properties, KeySample sample)
    {
        if (!properties.ContainsKey("partitioner")) return settings with { FindPartitioner = sample.FindPartitioner };

        string name = ClientProperties.OneOf(
            properties, "partitioner", "random", "consistent", "consistent_random", "murmur2", "murmur2_random", "fnv1a", "fnv1a_random");
        if (settings.Partitioning != Partitioning.ByKey)
        {
            throw new ToolFailure("partitioner cannot be set together with partitioner.class or partitioner.ignore.keys.");
        }

        Partitioner partitioner = name.Split('_')[0] switch
        {
            "consistent" => Partitioner.Crc32,
            "fnv1a" => Partitioner.Fnv1a,
            _ => Partitioner.Murmur2,
        };
        Partitioning partitioning = name == "random" ? Partitioning.IgnoreKeys
            : name.EndsWith("_random", StringComparison.Ordinal) ? Partitioning.ByKey : Partitioning.AlwaysByKey;
        return settings with { Partitioning = partitioning, FindPartitioner = () => partitioner };
    }

    private static bool IsIdempotent(IReadOnlyDictionary<string, string> properties, short acks, int retries)
    {
        string? obstacle = acks != SenderSettings.AllReplicas ? "acks to all" : retries == 0 ? "retries to non-zero" : null;
        bool isIdempotent = ClientProperties.IsTrue(properties, "enable.idempotence", byDefault: obstacle is null);
        return isIdempotent && obstacle is not null
            ? throw new ToolFailure($"Must set {obstacle} in order to use the idempotent producer.") : isIdempotent;
    }

    private static Partitioning ReadPartitioning(IReadOnlyDictionary<string, string> properties) =>
        properties.GetValueOrDefault("partitioner.class", "") switch
        {
            "" => ClientProperties.IsTrue(properties, "partitioner.ignore.keys", false) ? Partitioning.IgnoreKeys : Partitioning.ByKey,
            RoundRobinPartitioner => Partitioning.RoundRobin,
            var name => throw new ToolFailure($"partitioner.class: {JavaOnly.Class(name)}"),
        };

    private static string? ReadRack(IReadOnlyDictionary<string, string> properties) =>
        !ClientProperties.IsTrue(properties, "partitioner.rack.aware", false) ? null
        : properties.GetValueOrDefault("client.rack") is { Length: > 0 } rack ? rack
        : throw new ToolFailure("client.rack must be provided if partitioner.rack.aware is enabled");

    private static string? ReadTransactionalId(IReadOnlyDictionary<string, string> properties, bool isSupported, bool isIdempotent)
    {
        if (ClientProperties.IsTrue(properties, "transaction.two.phase.commit.enable", false))
        {
            throw new ToolFailure("transaction.two.phase.commit.enable: this tool does not support two-phase commit.");
        }

        if (properties.GetValueOrDefault("transactional.id") is not { } id) return null;
        if (id.Length == 0) throw new ToolFailure("Invalid value  for configuration transactional.id: String must be non-empty");
        if (!isSupported) throw new ToolFailure("transactional.id: this tool does not send in transactions; producer-perf-test does.");
        return isIdempotent ? id : throw new ToolFailure("Cannot set a transactional.id without also enabling idempotence.");
    }
}
