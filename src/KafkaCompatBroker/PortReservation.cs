using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker;

/// <summary>
/// Binds the ports of a stopped node without listening. Connections are still refused, and the system gives the ports to nobody who asks
/// for a free one. Thread-safe.
/// </summary>
internal sealed class PortReservation
{
    private readonly List<Socket> _sockets = [];

    public void Hold(IEnumerable<IPEndPoint> addresses)
    {
        // macOS would leave a connection to such a port without a response. It hands ports out in order, so they stay free for long.
        if (OperatingSystem.IsMacOS()) return;
        lock (_sockets)
        {
            if (_sockets.Count > 0) return;
            foreach (IPEndPoint address in addresses)
            {
                Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                _sockets.Add(socket);
                try
                {
                    if (address.Address.Equals(IPAddress.IPv6Any)) socket.DualMode = true;
                    socket.Bind(address);
                }
                catch (SocketException)
                {
                    // If the port is still taken at the restart, that says so.
                }
            }
        }
    }

    public void Release()
    {
        lock (_sockets)
        {
            _sockets.ForEach(static socket => socket.Dispose());
            _sockets.Clear();
        }
    }
}
