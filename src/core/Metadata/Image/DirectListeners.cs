using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// The listeners of a broker whose advertised address is the broker's own socket, with no proxy or port mapping in between. Only the broker
/// can know that, and every controller needs it, so it is part of the registration: as supported features, which Apache Kafka stores under
/// any name and which are never finalized.
/// </summary>
public static class DirectListeners
{
    private const string FeaturePrefix = "kafka.compat.direct.listener.";

    /// <summary>What a broker adds to its registration for such a listener.</summary>
    public static BrokerRegistrationRequest.Feature Declare(string listener) =>
        new() { Name = FeaturePrefix + listener, MinSupportedVersion = 0, MaxSupportedVersion = 1 };

    /// <summary>Those that a broker has declared; none for a broker of Apache Kafka.</summary>
    public static IEnumerable<NodeEndpoint> Of(BrokerImage broker) =>
        broker.Endpoints.Where(endpoint => broker.Features.ContainsKey(FeaturePrefix + endpoint.Listener));
}
