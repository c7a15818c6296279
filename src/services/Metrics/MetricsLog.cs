using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Metrics;

/// <summary>The log events of metrics, and of changes in the metadata.</summary>
internal static partial class MetricsLog
{
    [LoggerMessage(120, LogLevel.Information,
        "Created topic {Topic} with topic ID {Id}, {Partitions} partitions, replication factor {Replicas}")]
    public static partial void TopicCreated(ILogger logger, string topic, Uuid id, int partitions, int replicas);

    [LoggerMessage(121, LogLevel.Information, "Deleted topic {Topic} with topic ID {Id}")]
    public static partial void TopicDeleted(ILogger logger, string topic, Uuid id);

    [LoggerMessage(122, LogLevel.Information, "Topic {Topic} has {After} partitions instead of {Before}")]
    public static partial void PartitionsAdded(ILogger logger, string topic, int before, int after);

    [LoggerMessage(123, LogLevel.Information, "Set configuration {Name} of {Type} '{Resource}' to {Value}")]
    public static partial void ConfigSet(ILogger logger, string name, ConfigResourceType type, string resource, string value);

    [LoggerMessage(124, LogLevel.Information, "Removed configuration {Name} of {Type} '{Resource}'")]
    public static partial void ConfigRemoved(ILogger logger, string name, ConfigResourceType type, string resource);

    [LoggerMessage(7322, LogLevel.Information, "The command in force for node {NodeId} is now: {Intent}")]
    public static partial void IntentChanged(ILogger logger, string nodeId, string intent);

    [LoggerMessage(125, LogLevel.Information, "{Partition}: new leader {Leader} instead of {Before} in leader epoch {Epoch}, ISR {Isr}")]
    public static partial void LeaderElected(ILogger logger, TopicPartition partition, int before, int leader, int epoch, string isr);

    [LoggerMessage(126, LogLevel.Information, "{Count} more partitions have a new leader")]
    public static partial void MoreLeadersElected(ILogger logger, int count);

    [LoggerMessage(127, LogLevel.Warning,
        "{Partition}: unclean leader election, {Leader} instead of {Before} in leader epoch {Epoch}; records may be lost")]
    public static partial void UncleanLeaderElected(ILogger logger, TopicPartition partition, int before, int leader, int epoch);

    [LoggerMessage(128, LogLevel.Warning, "{Partition} is offline: no leader after {Before} in leader epoch {Epoch}, ISR {Isr}")]
    public static partial void PartitionWithoutLeader(ILogger logger, TopicPartition partition, int before, int epoch, string isr);

    [LoggerMessage(129, LogLevel.Information, "Broker {Broker} is {State}")]
    public static partial void BrokerFencing(ILogger logger, int broker, string state);

    [LoggerMessage(130, LogLevel.Information, "Broker {Broker} is not registered any more")]
    public static partial void BrokerUnregistered(ILogger logger, int broker);

    [LoggerMessage(219, LogLevel.Warning, "Metrics with more than {Most} series are added up, by topic or altogether: {Metrics}")]
    public static partial void MetricsFolded(ILogger logger, int most, string metrics);
}
