using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>What a host says to a new connection.</summary>
internal enum KnockAnswer
{
    /// <summary>A process listens there, even if it is too busy to accept.</summary>
    Open,

    /// <summary>The host is there and nobody listens.</summary>
    Refused,

    /// <summary>Nothing can be told: the way may be cut.</summary>
    Silent,
}

/// <summary>Asks hosts whether a process listens: connects, and closes without a byte.</summary>
internal static class Knocking
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    public static async Task<KnockAnswer> AtAsync(IPEndPoint port)
    {
        try
        {
            using CancellationTokenSource deadline = new(Patience);
            using Socket socket = new(port.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(port, deadline.Token).ConfigureAwait(false);
            return KnockAnswer.Open;
        }
        catch (Exception cause) when (cause is SocketException or OperationCanceledException)
        {
            return cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused } ? KnockAnswer.Refused : KnockAnswer.Silent;
        }
    }

    /// <summary>Whether there are ports, and nobody listens at any of them.</summary>
    public static async Task<bool> AllRefuseAsync(IEnumerable<IPEndPoint> ports) =>
        await Task.WhenAll(ports.Select(AtAsync)).ConfigureAwait(false) is { Length: > 0 } answers
        && answers.All(static answer => answer == KnockAnswer.Refused);

    /// <summary>A port at each address of a host; none when the name is not known.</summary>
    public static async Task<IPEndPoint[]> PortsAsync(string host, int port)
    {
        try
        {
            return [.. (await Dns.GetHostAddressesAsync(host).ConfigureAwait(false)).Select(address => new IPEndPoint(address, port))];
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException)
        {
            return [];
        }
    }
}
