using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Membership;

/// <summary>Finds the listeners of this broker whose advertised address is the address they are bound to.</summary>
internal static class OwnSockets
{
    // A host's own name resolves quickly, from its hosts file or nearby. Startup must not wait for a DNS server that does not respond about
    // another name.
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The names of those listeners; see <see cref="DirectListeners"/>.</summary>
    public static async Task<string[]> FindAsync(IEnumerable<NodeEndpoint> advertised, IReadOnlyDictionary<string, IPEndPoint> bound)
    {
        string?[] names = await Task.WhenAll(advertised.ToArray(async endpoint =>
            await IsOwnAsync(endpoint, bound[endpoint.Listener]).WithoutHostPool() ? endpoint.Listener : null)).WithoutHostPool();
        return [.. names.OfType<string>()];
    }

    private static async Task<bool> IsOwnAsync(NodeEndpoint advertised, IPEndPoint bound)
    {
        if (advertised.Port != bound.Port) return false;
        bool isEverywhere = bound.Address.Equals(IPAddress.Any) || bound.Address.Equals(IPAddress.IPv6Any);
        try
        {
            IPAddress[] addresses = advertised.Host == "localhost"
                ? [IPAddress.Loopback, IPAddress.IPv6Loopback]
                : await SocketCalls.ResolveAsync(advertised.Host).WaitAsync(LookupTimeout, Workers.Time).WithoutHostPool();
            return addresses.Any(address => isEverywhere ? IsLocal(new IPEndPoint(address, bound.Port)) : address.Equals(bound.Address));
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException or TimeoutException)
        {
            return false;
        }
    }

    // The kernel uses a local address as the source for connections to itself; no packet is sent. A bind would prove less, because proxy
    // hosts often allow binding to any address.
    private static bool IsLocal(IPEndPoint endpoint)
    {
        if (IPAddress.IsLoopback(endpoint.Address)) return true;
        try
        {
            using Socket socket = new(endpoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(endpoint);
            return socket.LocalEndPoint is IPEndPoint local && local.Address.Equals(endpoint.Address);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
