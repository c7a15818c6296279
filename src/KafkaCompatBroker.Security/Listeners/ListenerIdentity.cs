using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Security.Listeners;

/// <summary>The listener that a request came in by.</summary>
/// <param name="Name">Kafka's listener name.</param>
/// <param name="Kind">Whether brokers' or controllers' APIs are served there.</param>
/// <param name="SecurityProtocol">PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.</param>
public sealed record ListenerIdentity(string Name, ApiListeners Kind, string SecurityProtocol)
{
    /// <summary>How clients log in there; null where they do not.</summary>
    public SaslListener? Sasl { get; init; }

    /// <summary>How it is encrypted, and who clients are by their certificates; null without TLS.</summary>
    public TlsListener? Tls { get; init; }

    /// <summary>Why the listeners of its node could not work with other dynamic properties, of which the named ones are set.</summary>
    public Func<DynamicBrokerConfigs, IReadOnlyList<string>, string?>? FindProtectionProblem { get; init; }
}
