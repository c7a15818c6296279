namespace KafkaCompatBroker.Coordination.Image;

/// <summary>
/// Distinguishes nodes of this product from those of Apache Kafka. Ours register a supported feature, which Apache Kafka stores under any
/// name. It is never finalized, and ApiVersions does not list it.
/// </summary>
public static class OwnNodes
{
    public const string Feature = "kafka.compat.broker";

    public static bool IsOwn(this BrokerImage broker) => broker.Features.ContainsKey(Feature);

    public static bool IsOwn(this ControllerImage controller) => controller.Features.ContainsKey(Feature);
}
