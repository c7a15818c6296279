using System.Collections.Immutable;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// Distinguishes nodes of this product from those of Apache Kafka. Ours register a supported feature, which Apache Kafka stores under any
/// name. It is never finalized, and ApiVersions does not list it.
/// </summary>
public static class OwnNodes
{
    public const string Feature = "kafka.compat.broker";

    /// <summary>Tells the controller that a broker's properties file puts users into groups.</summary>
    public const string GroupsFeature = "kafka.compat.broker.acl.groups";

    /// <summary>The highest level of the feature. Each release raises it, so that a node can recognize the previous release.</summary>
    public const short Level = 12;

    public static bool IsOwn(this BrokerImage broker) => broker.Features.ContainsKey(Feature);

    public static bool IsOwn(this ControllerImage controller) => controller.Features.ContainsKey(Feature);

    /// <summary>False also for a broker that is not registered.</summary>
    public static bool IsOwnBroker(this MetadataImage image, int id) => image.Brokers.GetValueOrDefault(id)?.IsOwn() == true;

    /// <summary>Whether a controller is known to be ours. Controllers do not register before metadata.version 3.7.</summary>
    public static bool IsOwnController(this MetadataImage image, int id) => LevelOfController(image, id) > 0;

    /// <summary>Whether a controller is known to be Apache Kafka's.</summary>
    public static bool IsForeignController(this MetadataImage image, int id) => LevelOfController(image, id) == 0;

    /// <summary>The ids of the registered brokers and controllers of Apache Kafka, in order.</summary>
    public static int[] ForeignNodes(this MetadataImage image) =>
    [
        .. image.Brokers.Select(static broker => (Id: broker.Key, broker.Value.Features))
            .Concat(image.Controllers.Select(static controller => (Id: controller.Key, controller.Value.Features)))
            .Where(node => LevelOf(node.Features) == 0)
            .Select(static node => node.Id).Distinct().Order(),
    ];

    // Null for a node that is not registered.
    private static int? LevelOfController(MetadataImage image, int id) =>
        (image.Controllers.GetValueOrDefault(id)?.Features ?? image.Brokers.GetValueOrDefault(id)?.Features) is { } features
            ? LevelOf(features) : null;

    // Apache Kafka has the level 0.
    private static int LevelOf(ImmutableSortedDictionary<string, FeatureRange> features) =>
        features.GetValueOrDefault(Feature)?.Highest ?? 0;
}
