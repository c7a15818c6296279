using System.Globalization;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>How records are sent, by the names of Apache Kafka's producer.</summary>
internal static class ProducerSettings
{
    private const int BatchBytes = 64 * 1024;

    /// <exception cref="ToolFailure">A value is not allowed.</exception>
    public static SenderSettings Read(IReadOnlyDictionary<string, string> properties)
    {
        SenderSettings standard = new();
        string acks = ClientProperties.OneOf(properties, "acks", "all", "-1", "0", "1");
        string codec = ClientProperties.OneOf(properties, "compression.type", "none", "gzip", "snappy", "lz4", "zstd");
        if (acks is "0" or "1" && ClientProperties.OneOf(properties, "enable.idempotence", "false", "true") == "true")
            throw new ToolFailure("Must set acks to all in order to use the idempotent producer.");
        return new SenderSettings
        {
            Acks = acks == "all" ? SenderSettings.AllReplicas : short.Parse(acks, CultureInfo.InvariantCulture),
            Codec = Enum.Parse<CompressionType>(codec, ignoreCase: true),
            IsIdempotent = ClientProperties.OneOf(properties, "enable.idempotence", "true", "false") == "true",
            BatchBytes = ClientProperties.Whole(properties, "batch.size") ?? BatchBytes,
            RecordBytesMax = ClientProperties.Whole(properties, "max.request.size") ?? standard.RecordBytesMax,
            AckTimeoutMs = ClientProperties.Whole(properties, "request.timeout.ms") ?? standard.AckTimeoutMs,
            DeliveryTimeoutMs = ClientProperties.Whole(properties, "delivery.timeout.ms") ?? standard.DeliveryTimeoutMs,
            Retries = ClientProperties.Whole(properties, "retries") ?? standard.Retries,
            TopicTimeoutMs = ClientProperties.Whole(properties, "max.block.ms") ?? standard.TopicTimeoutMs,
            MetadataAgeMs = ClientProperties.Whole(properties, "metadata.max.age.ms") ?? standard.MetadataAgeMs,
        };
    }
}
