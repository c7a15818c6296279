using System.Net;
using KafkaCompatBroker.Network.Connecting;

namespace KafkaCompatBroker.Client.Connections;

/// <summary>How far a new connection has come.</summary>
internal enum ConnectionStage
{
    Resolving,
    Connecting,
    TlsHandshake,
    Authenticating,
    Negotiating,
    FirstRequest,
}

/// <summary>The step and the addresses of a new connection, for its errors. Other threads may read it.</summary>
internal sealed class SetupProgress(DnsEndPoint server)
{
    private IPAddress[] _addresses = [];

    public ConnectionStage Stage { get; set; }

    /// <inheritdoc cref="Connector.Describe"/>
    public string Addresses => Connector.Describe(server.Host, _addresses);

    public string Server => $"{server.HostAndPort()}{Addresses}";

    /// <summary>What is in progress, as the subject of a sentence.</summary>
    public string Step => Stage switch
    {
        ConnectionStage.Resolving => $"resolving {Server}",
        ConnectionStage.Connecting => $"connecting to {Server}",
        ConnectionStage.TlsHandshake => $"the TLS handshake with {Server}",
        ConnectionStage.Authenticating => $"authentication with {Server}",
        ConnectionStage.Negotiating => $"the ApiVersions handshake with {Server}",
        _ => $"the connection to {Server}",
    };

    public void OnResolved(IPAddress[] addresses) => (_addresses, Stage) = (addresses, ConnectionStage.Connecting);
}
