using System.Net;
using KafkaCompatBroker.Network.Connecting;

namespace KafkaCompatBroker.Client;

/// <summary>The bootstrap servers and timeouts of a client. The defaults are those of Apache Kafka's clients.</summary>
public sealed record ClientSettings(IReadOnlyList<DnsEndPoint> Servers)
{
    /// <summary>True when <see cref="Servers"/> are controllers (KIP-919): everything then goes to the active one.</summary>
    public bool AreControllers { get; init; }

    public string ClientId { get; init; } = "";

    /// <summary>How long to wait for one response.</summary>
    public int RequestTimeoutMs { get; init; } = 30_000;

    /// <summary>How long a call may take, including retries.</summary>
    public int ApiTimeoutMs { get; init; } = 60_000;

    public int RetryBackoffMs { get; init; } = 100;

    public Connector Connector { get; init; } = new();

    /// <summary>TLS and SASL; null for neither.</summary>
    public IConnectionSecurity? Security { get; init; }

    /// <summary>Called as soon as a server is unreachable, while the client keeps retrying.</summary>
    public Action<string>? Unreachable { get; init; }
}
