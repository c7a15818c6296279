using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>Warns of open ports at a global IPv6 address, which neither NAT nor a firewall for IPv4 protects.</summary>
internal static partial class IPv6Exposure
{
    /// <param name="open">The bound addresses of listeners that need no authentication.</param>
    public static void Warn(ILogger logger, IEnumerable<IPEndPoint> open)
    {
        IPEndPoint[] bound = [.. open.Where(static endpoint => IsWildcard(endpoint.Address) || IsGlobal(endpoint.Address))];
        if (bound.Length == 0 || !Socket.OSSupportsIPv6) return;

        // The start does not wait for the list of interfaces, which a sandbox may also refuse.
        Workers.Run(() =>
        {
            IPAddress[] own = [.. IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Select(static each => each.Address)];
            if (FindReachable(bound, own) is { Length: > 0 } reachable) Exposed(logger, reachable);
        }).IgnoreFailure();
    }

    internal static string FindReachable(IPEndPoint[] bound, IPAddress[] own) => string.Join(", ", bound.SelectMany(endpoint =>
        (IsWildcard(endpoint.Address) ? own : [endpoint.Address]).Where(IsGlobal).Take(1).Select(at => $"[{at}]:{endpoint.Port}")));

    private static bool IsWildcard(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    // 2000::/3
    private static bool IsGlobal(IPAddress address) => address.GetAddressBytes() is { Length: 16 } and [>= 0x20 and < 0x40, ..];

    [LoggerMessage(
        7330, LogLevel.Warning,
        "This node accepts clients without authentication at a global IPv6 address: {Endpoints}. Check that your firewall covers IPv6, "
        + "bind the listener to one address, or add -Djava.net.preferIPv4Stack=true to KAFKA_OPTS")]
    private static partial void Exposed(ILogger logger, string endpoints);
}
