using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>The result of a TCP probe.</summary>
internal enum ProbeResult
{
    /// <summary>A process listens there, even if it is too busy to accept.</summary>
    Open,

    /// <summary>The host is reachable and no process listens on the port.</summary>
    Refused,

    /// <summary>Inconclusive: the network may be partitioned.</summary>
    Silent,
}

/// <summary>Probes whether a process listens on a port: connects, then closes without sending anything.</summary>
internal static class TcpProbe
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    public static async Task<ProbeResult> ProbeAsync(IPEndPoint port)
    {
        Socket? socket = null;
        try
        {
            using CancellationTokenSource deadline = new(ConnectTimeout, Workers.Time);
            socket = new(port.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await SocketCalls.ConnectAsync(socket, port, deadline.Token).WithoutHostPool();
            return ProbeResult.Open;
        }
        catch (Exception cause) when (cause is SocketException or OperationCanceledException)
        {
            return cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused } ? ProbeResult.Refused : ProbeResult.Silent;
        }
        finally
        {
            if (socket is not null) SocketCalls.Close(socket);
        }
    }

    /// <summary>Whether there is at least one port and all of them refuse connections.</summary>
    public static async Task<bool> AllRefuseAsync(IEnumerable<IPEndPoint> ports) =>
        await Task.WhenAll(ports.ToArray(ProbeAsync)).WithoutHostPool() is { Length: > 0 } results
        && results.All(static response => response == ProbeResult.Refused);

    /// <summary>Resolves a host to one endpoint per address; empty if the name cannot be resolved.</summary>
    public static async Task<IPEndPoint[]> ResolveAsync(string host, int port)
    {
        try
        {
            return (await SocketCalls.ResolveAsync(host).WithoutHostPool()).ToArray(address => new IPEndPoint(address, port));
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException)
        {
            return [];
        }
    }
}
