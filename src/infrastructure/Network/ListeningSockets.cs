using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Network.Sockets;

namespace KafkaCompatBroker.Network;

/// <summary>The sockets of one listener. <c>localhost</c> and <c>0.0.0.0</c> get a second one, for IPv6 on the same port.</summary>
/// <param name="IsIPv6Taken">Whether the second is missing because another socket has its port.</param>
internal sealed record ListeningSockets(Socket First, Socket? Second = null, bool IsIPv6Taken = false) : IDisposable
{
    // The port that the kernel chooses for IPv4 is seldom in use for IPv6.
    private const int PortChoicesMax = 10;

    /// <exception cref="SocketException">The host cannot be resolved, or its first address cannot be bound.</exception>
    public static ListeningSockets Bind(ListenerOptions listener, NetworkOptions options)
    {
        (IPAddress address, IPAddress? second) = AddressesOf(listener.Host);
        for (int choice = 1; ; choice++)
        {
            Socket first = Listen(new(address, listener.Port), isDual: address.Equals(IPAddress.IPv6Any), listener, options);
            if (second is null || listener.SharesPort || !Socket.OSSupportsIPv6) return new(first);
            try
            {
                return new(first, Listen(new(second, ((IPEndPoint)first.LocalEndPoint!).Port), isDual: false, listener, options));
            }
            catch (SocketException cause)
            {
                // Other errors mean that IPv6 is switched off, as in many containers. Windows denies access to an exclusive port.
                bool isTaken = cause.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied;
                if (!isTaken || listener.Port != 0 || choice == PortChoicesMax) return new(first, null, isTaken);
                first.Dispose();
            }
        }
    }

    public void Dispose()
    {
        First.Dispose();
        Second?.Dispose();
    }

    // To the answer for the machine's own name, .NET appends the addresses of all interfaces, such as Docker's bridge. So each family is
    // asked for alone, and only the first address counts.
    internal static IPAddress FirstAddressOf(string host, Func<string, AddressFamily, IPAddress[]> resolve)
    {
        try
        {
            if (resolve(host, AddressFamily.InterNetwork) is [var address, ..]) return address;
        }
        catch (SocketException cause) when (cause.SocketErrorCode != SocketError.TryAgain)
        {
            // The name may have only IPv6 addresses.
        }

        return resolve(host, AddressFamily.Unspecified).FirstOrDefault() ?? throw new SocketException((int)SocketError.NoData);
    }

    private static (IPAddress First, IPAddress? Second) AddressesOf(string? host)
    {
        if (host is null or "" or "::") return (Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, null);
        if (host.Equals("localhost", StringComparison.OrdinalIgnoreCase)) return (IPAddress.Loopback, IPAddress.IPv6Loopback);
        if (IPAddress.TryParse(host, out IPAddress? literal)) return (literal, literal.Equals(IPAddress.Any) ? IPAddress.IPv6Any : null);
        try
        {
            return (FirstAddressOf(host, Dns.GetHostAddresses), null);
        }
        catch (ArgumentException)
        {
            // The name is too long to be looked up.
            throw new SocketException((int)SocketError.HostNotFound);
        }
    }

    private static Socket Listen(IPEndPoint endpoint, bool isDual, ListenerOptions listener, NetworkOptions options)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endpoint.AddressFamily == AddressFamily.InterNetworkV6) socket.DualMode = isDual;
            // Accepted sockets inherit it, and only so does the window scale follow a large buffer.
            if (options.ReceiveBufferBytes > 0) socket.ReceiveBufferSize = options.ReceiveBufferBytes;
            LoopbackCongestion.UseReno(socket, endpoint.Address);
            socket.Bind(endpoint);
            if (listener.Port == 0) options.OnPortChosen?.Invoke(socket);
            socket.Listen(options.ListenBacklog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
