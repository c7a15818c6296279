using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>Determines the endpoints at which the other controllers reach this one.</summary>
internal static class OwnAddress
{
    private const string Loopback = "localhost";

    /// <summary>
    /// The controller listeners, with the one that controllers use among themselves first. Addresses come from controller.quorum.voters,
    /// else from the listener's own properties. The host is empty if neither has one.
    /// </summary>
    /// <param name="bound">Bound addresses by listener.</param>
    /// <param name="configured">This node's entry in controller.quorum.voters, null without one.</param>
    public static IReadOnlyList<VoterEndpoint> Of(
        BrokerConfig config, IReadOnlyDictionary<string, IPEndPoint> bound, DnsEndPoint? configured)
    {
        var own = new List<VoterEndpoint>();
        foreach (var listener in config.Listeners.Where(static listener => listener.IsController))
        {
            var advertised = listener.Advertise(bound[listener.Name].Port);
            var isDefault = listener.Name.Equals(config.ControllerListener, StringComparison.OrdinalIgnoreCase);
            own.Insert(
                isDefault ? 0 : own.Count,
                isDefault && configured is not null
                    ? new VoterEndpoint(listener.Name, configured.Host, configured.Port)
                    : new VoterEndpoint(listener.Name, listener.NamesHost ? advertised.Host : "", advertised.Port));
        }

        return own;
    }

    /// <summary>Replaces a listener's advertised address with the one that the other controllers use.</summary>
    public static NodeEndpoint Correct(NodeEndpoint listener, IReadOnlyList<VoterEndpoint> own) =>
        own.FirstOrDefault(endpoint => endpoint.Listener == listener.Listener) is { } known
            ? listener with { Host = known.Host, Port = (ushort)known.Port } : listener;

    /// <summary>Gives every endpoint a host.</summary>
    /// <param name="own">This node's endpoints, without a host where none is configured.</param>
    /// <param name="recorded">This node's endpoints in the log. An operator chose them, so a guess must not replace them.</param>
    /// <param name="others">Controllers that this node is to reach.</param>
    public static IReadOnlyList<VoterEndpoint> Complete(
        IReadOnlyList<VoterEndpoint> own, IReadOnlyList<VoterEndpoint> recorded, IReadOnlyList<DnsEndPoint> others)
    {
        if (own.All(static endpoint => endpoint.Host.Length > 0)) return own;
        var guess = new Lazy<string>(() => OwnName() ?? AddressTowards(others) ?? Loopback);
        return own.ToArray(
            endpoint => endpoint.Host.Length > 0 ? endpoint : endpoint with { Host = RecordedHost(endpoint, recorded) ?? guess.Value });
    }

    private static string? RecordedHost(VoterEndpoint own, IReadOnlyList<VoterEndpoint> recorded) =>
        recorded.FirstOrDefault(known => known.Listener == own.Listener && known.Port == own.Port) is { } same && IsOfUse(same.Host)
            ? same.Host : null;

    private static bool IsOfUse(string host) =>
        host.Length > 0 && host != Loopback && (!IPAddress.TryParse(host, out var address) || IsOfUse(address));

    private static bool IsOfUse(IPAddress address) =>
        !IPAddress.IsLoopback(address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any);

    /// <summary>
    /// This machine's full host name; null if it resolves only to loopback addresses, since other machines may not know it then.
    /// </summary>
    private static string? OwnName()
    {
        try
        {
            var entry = Dns.GetHostEntry(Dns.GetHostName());
            return entry.AddressList.Any(IsOfUse) ? entry.HostName : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>The address from which the system would send to another controller; nothing is sent.</summary>
    private static string? AddressTowards(IReadOnlyList<DnsEndPoint> others)
    {
        foreach (var other in others)
        {
            try
            {
                using var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
                socket.Connect(other);
                var address = ((IPEndPoint)socket.LocalEndPoint!).Address;
                if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
                if (IsOfUse(address)) return address.ToString();
            }
            catch (SocketException)
            {
                // The name does not resolve or there is no route; try the next controller.
            }
        }

        return null;
    }
}
