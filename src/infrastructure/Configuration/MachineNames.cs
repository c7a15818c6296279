using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Configuration;

/// <summary>
/// The names under which a listener without a host can be advertised. The first is Apache Kafka's choice: the name of the address that the
/// host name resolves to, or that address if it has no name. The last is the host name itself.
/// </summary>
public static class MachineNames
{
    private const string Loopback = "localhost";

    private static readonly Lazy<string[]> Found = new(static () => Find(Dns.GetHostName(), Dns.GetHostEntry));

    public static IReadOnlyList<string> OfProcess => Found.Value;

    /// <param name="lookUp">Resolves a name, or finds the name of an address and resolves that.</param>
    public static string[] Find(string hostName, Func<string, IPHostEntry> lookUp)
    {
        // Other hosts cannot reach a machine by a name that does not resolve.
        if (TryLookUp(hostName) is not { AddressList: [var first, ..] } own) return [Loopback];

        // Java prefers IPv4. But to the answer for the machine's own name, .NET adds the addresses of all interfaces, such as a bridge.
        IPAddress address = Array.Find(own.AddressList, static each => each.AddressFamily == AddressFamily.InterNetwork) ?? first;
        if (!address.Equals(first) && TryLookUp($"{address}")?.HostName != own.HostName) address = first;
        string canonical =
            TryLookUp($"{address}") is { } reverse && reverse.AddressList.Contains(address) ? reverse.HostName : $"{address}";

        // A hosts file may list the machine's name behind localhost, while others know the machine by that name.
        string[] names = [canonical, own.HostName];
        return [.. names.Where(static name => !ListenerConfig.IsLoopbackHost(name) && name.Split('.')[0] != Loopback), hostName];

        IPHostEntry? TryLookUp(string host)
        {
            try
            {
                return lookUp(host);
            }
            catch (Exception cause) when (cause is SocketException or ArgumentException)
            {
                return null;
            }
        }
    }
}
