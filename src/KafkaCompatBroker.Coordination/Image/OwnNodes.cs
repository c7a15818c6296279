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

    /// <summary>Whether a controller is known not to be ours. Controllers do not register before metadata.version 3.7.</summary>
    public static bool IsForeignController(this MetadataImage image, int id) =>
        (image.Controllers.GetValueOrDefault(id)?.IsOwn() ?? image.Brokers.GetValueOrDefault(id)?.IsOwn()) == false;
}
