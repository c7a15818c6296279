using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Coordination.Image;

namespace KafkaCompatBroker.Broker.Membership;

/// <summary>Finds the listeners of this broker that are advertised at the very address to which they are bound.</summary>
internal static class OwnSockets
{
    // A host's own name is in its hosts file or near by; a start does not wait for a name server that is silent about another.
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The names of those listeners; see <see cref="DirectListeners"/>.</summary>
    public static async Task<string[]> FindAsync(IEnumerable<NodeEndpoint> advertised, IReadOnlyDictionary<string, IPEndPoint> bound)
    {
        string?[] names = await Task.WhenAll(advertised.Select(async endpoint =>
            await IsOwnAsync(endpoint, bound[endpoint.Listener]).ConfigureAwait(false) ? endpoint.Listener : null)).ConfigureAwait(false);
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
                : await Dns.GetHostAddressesAsync(advertised.Host).WaitAsync(LookupTimeout).ConfigureAwait(false);
            return addresses.Any(address => isEverywhere ? IsLocal(new IPEndPoint(address, bound.Port)) : address.Equals(bound.Address));
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException or TimeoutException)
        {
            return false;
        }
    }

    // The system reaches an address of its own from that address; nothing is sent. Binding proves less: hosts of proxies often allow any.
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
