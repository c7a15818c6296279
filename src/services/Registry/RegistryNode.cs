using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.RegistryClient;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Registry;

/// <summary>What the registry needs from the broker that it runs in.</summary>
/// <param name="Config">The broker's properties.</param>
/// <param name="Image">Returns the latest metadata image.</param>
/// <param name="Connect">Makes connections to all brokers, with the broker's own credentials and the given client id.</param>
public sealed record RegistryNode(
    BrokerConfig Config, string ClusterId, Func<MetadataImage> Image, Func<string, PeerConnections> Connect, TimeProvider Time,
    ILogger Logger)
{
    /// <summary>Limits parsing and comparing, together with the console's.</summary>
    public required SchemaWork Work { get; init; }
}
