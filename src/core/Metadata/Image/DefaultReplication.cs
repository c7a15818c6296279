using System.Globalization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// The replication factor on a node whose default.replication.factor is not set. A node that has set it says so in its registration,
/// because the others may have another file: as a supported feature, which Apache Kafka stores under any name and never finalizes.
/// </summary>
public static class DefaultReplication
{
    private const string Feature = "kafka.compat.broker.replication.factor";

    // Two replicas are never chosen, because they would stop writes under min.insync.replicas=2 whenever a broker restarts.
    private const short Replicated = 3;

    // Nodes that are started together are all up by then, even if one has to pull its image first.
    private const int FormationMs = 120_000;

    // A combined node registers as a controller first, and as a broker a moment later.
    private const int BrokerRegistrationMs = 10_000;

    public static string Property => ReplicationDefinitions.DefaultReplicationFactor.Name;

    /// <summary>The factor in a node's properties; null if it is not set.</summary>
    public static short? SetIn(ConfigResolver node) => node.StaticConfigs.ContainsKey(Property)
        ? short.CreateSaturating(node.BrokerValues(DynamicBrokerConfigs.None).Get(ReplicationDefinitions.DefaultReplicationFactor)) : null;

    /// <summary>What a broker adds to its registration.</summary>
    public static BrokerRegistrationRequest.Feature[] DeclareAsBroker(ConfigResolver node) =>
        SetIn(node) is > 0 and < Replicated and short factor ? [new() { Name = Feature, MaxSupportedVersion = factor }] : [];

    /// <summary>What a controller adds to its registration. While it is active, any factor of its own replaces the automatic one.</summary>
    public static ControllerRegistrationRequest.Feature[] DeclareAsController(ConfigResolver node) =>
        SetIn(node) is > 0 and short factor ? [new() { Name = Feature, MaxSupportedVersion = factor }] : [];

    /// <summary>Three if three brokers can take replicas, or else one. Brokers that are down count, since they stay registered.</summary>
    public static short Automatic(MetadataImage image) => !HasEnoughBrokers(image)
        ? (short)1 : image.Brokers.Values.Min(static broker => DeclaredBy(broker) ?? Replicated);

    /// <summary>
    /// For how long a topic should still wait for a third broker, rather than keep a single replica; zero if none is expected. One is, in a
    /// new cluster of three or more voters of which some are also brokers, until shortly after all voters have registered. A quorum of
    /// dedicated controllers says nothing about the number of brokers.
    /// </summary>
    /// <param name="ageMs">The age of the cluster. It is negative if this node's clock is behind that of the first controller.</param>
    /// <param name="registeredForMs">For how long all voters have been registered as controllers; null while one is not.</param>
    public static long AwaitsBrokersForMs(
        MetadataImage image, int controllerId, IReadOnlyList<int> voters, long ageMs, long? registeredForMs) =>
        ageMs is > -FormationMs and < FormationMs && image.Brokers.Count < Replicated && voters.Count >= Replicated
        && voters.Any(image.Brokers.ContainsKey) && !image.IsForeignController(controllerId)
        && !image.Brokers.Values.Any(static broker => DeclaredBy(broker) is not null)
            ? Math.Clamp(BrokerRegistrationMs - registeredForMs ?? long.MaxValue, 0, FormationMs - ageMs) : 0;

    /// <summary>The factor that a broker can expect from the active controller.</summary>
    public static short Expected(MetadataImage image, int controllerId) => image.IsForeignController(controllerId)
        ? (short)1 : OfController(image, controllerId) ?? Automatic(image);

    /// <summary>The active controller if it sets the factor 1, or else a broker that does; null if there is none.</summary>
    public static int? NodeThatSetsOne(MetadataImage image, int controllerId) => OfController(image, controllerId) == 1
        ? controllerId : image.Brokers.Values.FirstOrDefault(static broker => DeclaredBy(broker) == 1)?.Id;

    /// <summary>A broker's described properties, with the <see cref="Expected"/> factor in place of the built-in default.</summary>
    public static EffectiveConfig[] ShowIn(IReadOnlyList<EffectiveConfig> described, MetadataImage image, int controllerId)
    {
        string factor = Expected(image, controllerId).ToString(CultureInfo.InvariantCulture);
        return [.. described.Select(config => config.Name == Property && config.Source == ConfigSource.Default
            ? config with { Value = factor, Synonyms = [new(Property, factor, ConfigSource.Default)] } : config)];
    }

    private static short? DeclaredBy(BrokerImage broker) => broker.Features.GetValueOrDefault(Feature)?.Highest;

    private static short? OfController(MetadataImage image, int id) =>
        image.Controllers.GetValueOrDefault(id)?.Features.GetValueOrDefault(Feature)?.Highest;

    // A third replica would keep a decommission from ending. But if a topic already has one, it needs another broker anyway.
    private static bool HasEnoughBrokers(MetadataImage image)
    {
        BrokerImage[] usable = [.. image.Brokers.Values.Where(static broker => !broker.HasOnlyCordonedDirs)];
        return usable.Count(broker => image.IntentOf(broker.Id) != NodeIntent.Decommission) >= Replicated
            || (usable.Length >= Replicated && image.TopicsById.Values.SelectMany(static topic => topic.Partitions)
                .Any(static partition => partition.Replicas.Length - partition.RemovingReplicas.Length >= Replicated));
    }
}
