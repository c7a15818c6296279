using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker;

/// <summary>
/// Binds the ports that the system chose for a node, without listening. A stopped node still refuses connections, and the system gives its
/// ports to nobody who asks for a free one. Thread-safe.
/// </summary>
/// <remarks>
/// On Linux, .NET binds with SO_REUSEADDR, so a port can be bound again as long as nobody listens on it, and only one socket can listen.
/// There the reservation stays beside every listener of the node. On Windows it has the ports only while the node is stopped.
/// </remarks>
internal sealed class PortReservation
{
    private readonly List<Socket> _sockets = [];

    /// <summary>Call it for a socket that is bound and does not listen yet.</summary>
    public void HoldBeside(Socket listener)
    {
        if (!OperatingSystem.IsLinux()) return;
        bool isDual = listener.AddressFamily == AddressFamily.InterNetworkV6 && listener.DualMode;
        lock (_sockets) Bind((IPEndPoint)listener.LocalEndPoint!, isDual);
    }

    /// <summary>Call it when the node has stopped.</summary>
    public void Hold(IEnumerable<IPEndPoint> addresses)
    {
        // macOS would leave a connection to such a port without a response. It hands ports out in order, so they stay free for long.
        if (OperatingSystem.IsMacOS()) return;
        lock (_sockets)
        {
            if (_sockets.Count > 0) return;
            foreach (IPEndPoint address in addresses) Bind(address, isDual: address.Address.Equals(IPAddress.IPv6Any));
        }
    }

    /// <summary>Call it before the node starts.</summary>
    public void AdmitListeners()
    {
        if (!OperatingSystem.IsLinux()) Release();
    }

    public void Release()
    {
        lock (_sockets)
        {
            _sockets.ForEach(static socket => socket.Dispose());
            _sockets.Clear();
        }
    }

    private void Bind(IPEndPoint address, bool isDual)
    {
        Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        _sockets.Add(socket);
        try
        {
            if (isDual) socket.DualMode = true;
            socket.Bind(address);
        }
        catch (SocketException)
        {
            // If the port is taken at the restart, that says so.
        }
    }
}
