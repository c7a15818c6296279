using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Registry;

/// <summary>The log events of the Schema Registry.</summary>
internal static partial class RegistryLog
{
    [LoggerMessage(3100, LogLevel.Information, "The Schema Registry has created topic {Topic} with replication factor {ReplicationFactor}")]
    public static partial void TopicCreated(ILogger logger, string topic, short replicationFactor);

    [LoggerMessage(3101, LogLevel.Error, "The Schema Registry found a problem at offset {Offset} of {Topic}: {Problem}")]
    public static partial void BadRecord(ILogger logger, long offset, string topic, string problem);

    [LoggerMessage(
        3102, LogLevel.Warning,
        "Topic {Topic} has keys that Redpanda's Schema Registry wrote. That registry cannot share its topic: stop it before you register "
        + "schemas here")]
    public static partial void RedpandaKeys(ILogger logger, string topic);
}
