using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Formatting;

/// <summary>What the storage commands take from a node's properties.</summary>
/// <param name="NodeId">node.id</param>
/// <param name="IsController">Whether process.roles has controller.</param>
/// <param name="LogDirectories">log.dirs and metadata.log.dir, each once, in the order of their names.</param>
/// <param name="MetadataDirectory">Where the metadata log is: metadata.log.dir or the first of log.dirs.</param>
/// <param name="ControllerListener">The first of controller.listener.names.</param>
/// <param name="ControllerEndpoint">The address of that listener; null when the listeners do not include it.</param>
/// <param name="HasStaticVoters">Whether controller.quorum.voters is set.</param>
/// <param name="AllowsUnstable">unstable.feature.versions.enable</param>
public sealed record NodeSettings(
    int NodeId,
    bool IsController,
    IReadOnlyList<string> LogDirectories,
    string MetadataDirectory,
    string ControllerListener,
    (string Host, int Port)? ControllerEndpoint,
    bool HasStaticVoters,
    bool AllowsUnstable)
{
    /// <summary>Reads the properties as startup does, so that a node that can be formatted can also start.</summary>
    /// <exception cref="BrokerConfigException">A property is missing or invalid; the message names it.</exception>
    public static NodeSettings From(IReadOnlyDictionary<string, string> properties)
    {
        BrokerConfig config = BrokerConfig.From(properties);
        ListenerConfig? listener = config.Listeners.FirstOrDefault(
            listener => listener.Name.Equals(config.ControllerListener, StringComparison.OrdinalIgnoreCase));
        return new NodeSettings(
            config.NodeId,
            config.IsController,
            [.. config.LogDirectories.Append(config.MetadataDirectory).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)],
            config.MetadataDirectory,
            config.ControllerListener,
            listener is null ? null : EndpointOf(listener),
            config.QuorumVoters.Count > 0,
            config.Values.Get(ServerDefinitions.UnstableFeatureVersionsEnable));
    }

    private static (string Host, int Port) EndpointOf(ListenerConfig listener) =>
        (listener.AdvertisedHost ?? listener.Host) is { Length: > 0 } host
            ? (host, listener.AdvertisedPort ?? listener.Port) : ("localhost", listener.AdvertisedPort ?? listener.Port);
}
