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

    /// <summary>
    /// The highest level of the feature. From 2 on, brokers send ReportReplicas and controllers decide by it. From 3 on, nodes obey
    /// <see cref="MirrorNotes"/> and serve DescribeFindings. From 4 on, controllers move past <see cref="UsedNumbers"/>, brokers
    /// confirm a <see cref="RestoredMetadataNote"/>, and ACLs may name groups. From 5 on, cleaners hold tombstones for absent replicas.
    /// From 7 on, brokers serve DescribeLag and FindUnread. From 10 on, nodes obey <see cref="MirrorNote.RestorePointMs"/>, brokers
    /// serve DescribeClients, and controllers choose the <see cref="DefaultReplication"/>. Each release raises it, so that mixed
    /// releases are recognized.
    /// </summary>
    public const short Level = 10;

    private const short LevelOfReplicaReports = 2;
    private const short LevelOfMirrors = 3;
    private const short LevelOfFindings = 3;
    private const short LevelOfUsedNumbers = 4;
    private const short LevelOfGroups = 4;
    private const short LevelOfHeldTombstones = 5;
    private const short LevelOfLag = 7;
    private const short LevelOfRetentionPauses = 10;
    private const short LevelOfAutomaticReplication = 10;
    private const short LevelOfClientTraffic = 10;

    public static bool IsOwn(this BrokerImage broker) => broker.Features.ContainsKey(Feature);

    public static bool IsOwn(this ControllerImage controller) => controller.Features.ContainsKey(Feature);

    /// <summary>Whether a broker sends ReportReplicas to a controller that accepts it.</summary>
    public static bool ReportsReplicas(this BrokerImage broker) =>
        broker.Features.GetValueOrDefault(Feature)?.Highest >= LevelOfReplicaReports;

    public static bool HoldsTombstones(this BrokerImage broker) =>
        broker.Features.GetValueOrDefault(Feature)?.Highest >= LevelOfHeldTombstones;

    /// <summary>Whether a broker serves DescribeFindings.</summary>
    public static bool HasFindings(this BrokerImage broker) => broker.Features.GetValueOrDefault(Feature)?.Highest >= LevelOfFindings;

    /// <summary>Whether a broker serves DescribeClients.</summary>
    public static bool CountsClients(this BrokerImage broker) =>
        broker.Features.GetValueOrDefault(Feature)?.Highest >= LevelOfClientTraffic;

    /// <summary>Whether a broker serves DescribeLag and FindUnread.</summary>
    public static bool MeasuresLag(this MetadataImage image, int brokerId) =>
        image.Brokers.GetValueOrDefault(brokerId)?.Features.GetValueOrDefault(Feature)?.Highest >= LevelOfLag;

    /// <summary>Whether a controller is known to accept ReportReplicas.</summary>
    public static bool AcceptsReplicaReports(this MetadataImage image, int controllerId) =>
        LevelOfController(image, controllerId) >= LevelOfReplicaReports;

    /// <summary>Whether a controller is known to move past <see cref="UsedNumbers"/>.</summary>
    public static bool MovesPastUsedNumbers(this MetadataImage image, int controllerId) =>
        LevelOfController(image, controllerId) >= LevelOfUsedNumbers;

    /// <summary>The ids of the registered brokers and controllers that ignore <see cref="MirrorNotes"/>, in order.</summary>
    public static int[] NodesWithoutMirrors(this MetadataImage image) => NodesBelow(image, LevelOfMirrors);

    /// <summary>The same for those at which a user has no groups.</summary>
    public static int[] NodesWithoutGroups(this MetadataImage image) => NodesBelow(image, LevelOfGroups);

    /// <summary>Whether all registered nodes obey <see cref="MirrorNote.RestorePointMs"/>.</summary>
    public static bool PausesRetention(this MetadataImage image) => NodesBelow(image, LevelOfRetentionPauses) is [];

    /// <summary>Whether a controller is known not to be ours. Controllers do not register before metadata.version 3.7.</summary>
    public static bool IsForeignController(this MetadataImage image, int id) =>
        (image.Controllers.GetValueOrDefault(id)?.IsOwn() ?? image.Brokers.GetValueOrDefault(id)?.IsOwn()) == false;

    /// <summary>Whether a controller is known to give one replica where <see cref="DefaultReplication"/> would choose more.</summary>
    public static bool HasFixedReplication(this MetadataImage image, int controllerId) =>
        image.IsForeignController(controllerId) || LevelOfController(image, controllerId) < LevelOfAutomaticReplication;

    private static int[] NodesBelow(MetadataImage image, short level) =>
    [
        .. image.Brokers.Select(static broker => (Id: broker.Key, broker.Value.Features))
            .Concat(image.Controllers.Select(static controller => (Id: controller.Key, controller.Value.Features)))
            .Where(node => !(node.Features.GetValueOrDefault(Feature)?.Highest >= level))
            .Select(static node => node.Id).Distinct().Order(),
    ];

    private static short? LevelOfController(MetadataImage image, int id) =>
        (image.Controllers.GetValueOrDefault(id)?.Features ?? image.Brokers.GetValueOrDefault(id)?.Features)
        ?.GetValueOrDefault(Feature)?.Highest;
}
