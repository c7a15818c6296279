using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Connecting;

/// <summary>
/// Looks host names up, and remembers the last answer for each. A name has one look-up at a time, on a thread of its own, because nothing
/// interrupts the system's resolver. Its answer is kept even if nobody waits for it any more. Thread-safe.
/// </summary>
public sealed class HostNames(Func<string, IPAddress[]> resolve)
{
    private readonly Dictionary<string, HostLookup> _latest = new(StringComparer.OrdinalIgnoreCase);

    public static HostNames OfProcess { get; } = new(Dns.GetHostAddresses);

    /// <summary>Starts a look-up, or returns the one in progress.</summary>
    internal HostLookup LookUp(string host)
    {
        if (IPAddress.TryParse(host, out IPAddress? literal))
        {
            return new([literal.IsIPv4MappedToIPv6 ? literal.MapToIPv4() : literal], Task.CompletedTask);
        }

        if (host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
        {
            return new(InOrder([IPAddress.Loopback, IPAddress.IPv6Loopback]), Task.CompletedTask);
        }

        lock (_latest)
        {
            if (_latest.TryGetValue(host, out HostLookup? last) && !last.Ended.IsCompleted) return last;
            TaskCompletionSource ended = new();
            HostLookup lookup = new(last?.Addresses ?? [], ended.Task) { FollowsWrongAnswer = last is { HasShutDown: true } };
            Connector.StartThread(Supervisor.None, "kafka-resolver", () => Resolve(host, lookup, ended));
            return _latest[host] = lookup;
        }
    }

    // The families alternate (RFC 8305). IPv4 is first as in Java, so that ACLs see the address that they see of Apache Kafka.
    private static IPAddress[] InOrder(IPAddress[] addresses)
    {
        List<IPAddress> ordered = [.. Array.FindAll(addresses, static address => address.AddressFamily == AddressFamily.InterNetwork)];
        int index = -1;
        foreach (IPAddress address in Socket.OSSupportsIPv6 ? addresses : [])
        {
            if (address.AddressFamily == AddressFamily.InterNetworkV6) ordered.Insert(Math.Min(index += 2, ordered.Count), address);
        }

        return [.. ordered];
    }

    private void Resolve(string host, HostLookup lookup, TaskCompletionSource ended)
    {
        try
        {
            lookup.Addresses = InOrder(resolve(host));
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException)
        {
            lookup.Error = (cause as SocketException)?.SocketErrorCode ?? SocketError.HostNotFound;

            // That a name is gone is an answer too, and its address may belong to another machine by now.
            if (lookup.Error is SocketError.HostNotFound or SocketError.NoData) lookup.Addresses = [];
        }
        finally
        {
            ended.SetResult();
        }
    }
}
