using System.Net;

namespace KafkaCompatBroker.Network.Connecting;

/// <summary>How messages name a server.</summary>
public static class ServerText
{
    /// <summary>As in properties: an IPv6 address has brackets.</summary>
    public static string HostAndPort(this DnsEndPoint server) =>
        server.Host is not ['[', ..] && server.Host.Contains(':', StringComparison.Ordinal)
            ? $"[{server.Host}]:{server.Port}" : $"{server.Host}:{server.Port}";
}
