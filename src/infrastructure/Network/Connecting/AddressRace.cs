using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Network.Connecting;

/// <summary>Overlapping attempts to connect to the addresses of one host (RFC 8305). Disposing it closes those that have not won.</summary>
internal sealed class AddressRace(int port, int receiveBufferBytes) : IDisposable
{
    // How long an address may be silent before the next is tried beside it; RFC 8305 recommends this value.
    private const int AttemptDelayMs = 250;

    private readonly Dictionary<Socket, IPAddress> _pending = [];
    private readonly Dictionary<IPAddress, SocketException> _failures = [];
    private readonly HashSet<IPAddress> _tried = [];
    private long _nextAttemptMs;

    /// <summary>Null while the address is silent or untried.</summary>
    public SocketException? FailureOf(IPAddress address) => _failures.GetValueOrDefault(address);

    /// <summary>Once all addresses have been tried, lets each be tried again. The earlier attempts go on.</summary>
    public void Repeat(IPAddress[] addresses)
    {
        if (_tried.IsSupersetOf(addresses)) _tried.Clear();
    }

    /// <summary>Starts an attempt if one is due, and waits for any to end. Returns a connected, non-blocking socket, or null.</summary>
    public (Socket Socket, IPAddress Address)? Advance(IPAddress[] addresses, long nowMs, TimeSpan wait)
    {
        if (nowMs >= _nextAttemptMs && Array.Find(addresses, address => !_tried.Contains(address)) is { } next)
        {
            if (!TryStart(next)) return null;
            _nextAttemptMs = nowMs + AttemptDelayMs;
        }

        if (_pending.Count == 0) return null;

        // Windows reports a failed connect only in the second list.
        List<Socket> writable = [.. _pending.Keys], failed = [.. _pending.Keys];
        Socket.Select(null, writable, failed, wait);
        foreach (Socket socket in writable.Union(failed))
        {
            int error = (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            _pending.Remove(socket, out IPAddress? address);
            if (error == 0 && socket.Connected) return (socket, address!);
            socket.Dispose();
            _failures[address!] = new(error == 0 ? (int)SocketError.ConnectionReset : error);
            _nextAttemptMs = nowMs;
        }

        return null;
    }

    public void Dispose()
    {
        foreach (Socket socket in _pending.Keys) socket.Dispose();
    }

    private bool TryStart(IPAddress address)
    {
        _tried.Add(address);
        Socket? socket = null;
        try
        {
            socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, Blocking = false };
            // Must be set before connecting, when TCP fixes the largest window.
            if (receiveBufferBytes > 0) socket.ReceiveBufferSize = receiveBufferBytes;
            socket.Connect(new IPEndPoint(address, port));
        }
        catch (SocketException cause) when (cause.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // Select tells the outcome.
        }
        catch (SocketException cause)
        {
            socket?.Dispose();
            _failures[address] = new((int)cause.SocketErrorCode);
            return false;
        }

        _pending[socket!] = address;
        return true;
    }
}
