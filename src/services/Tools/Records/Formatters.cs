using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>Apache Kafka's and Confluent's formatters by the names of their classes.</summary>
internal static class Formatters
{
    private const string Package = "org.apache.kafka.tools.consumer.";
    private const string SharePackage = "org.apache.kafka.tools.consumer.group.share.";

    /// <exception cref="ToolFailure">The class is not built in.</exception>
    public static IRecordFormatter Find(ToolContext context, string? name, IReadOnlyDictionary<string, string> properties) => name switch
    {
        null or Package + "DefaultMessageFormatter" or Package + "LoggingMessageFormatter" => new FieldFormatter(context, properties),
        Package + "NoOpMessageFormatter" => new SilentFormatter(),
        Package + "OffsetsMessageFormatter" => new CoordinatorFormatter(CoordinatorLog.Group, static type => type is 0 or 1),
        Package + "GroupMetadataMessageFormatter" => new CoordinatorFormatter(CoordinatorLog.Group, static type => type == 2),
        Package + "ConsumerGroupMessageFormatter" =>
            new CoordinatorFormatter(CoordinatorLog.Group, static type => type is >= 3 and <= 8 or 16),
        Package + "ShareGroupMessageFormatter" => new CoordinatorFormatter(CoordinatorLog.Group, static type => type is >= 10 and <= 15),
        Package + "TransactionLogMessageFormatter" => new CoordinatorFormatter(CoordinatorLog.Transaction, static _ => true),
        SharePackage + "ShareGroupStateMessageFormatter" => new CoordinatorFormatter(CoordinatorLog.Share, static _ => true),
        _ when RegistryProperties.TypeOf(name, "MessageFormatter") is not null => SchemaFormatter.Create(context, properties),
        _ => throw new ToolFailure(JavaOnly.Class(name)),
    };
}
