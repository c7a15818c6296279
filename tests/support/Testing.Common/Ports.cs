using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Allocates ports that no other process takes before a node binds them. They lie below the ephemeral port range, in blocks that a test
/// process reserves by listening on the first port.
/// </summary>
public static class Ports
{
    private const int BlockSize = 100;

    private static readonly List<Socket> Reservations = [];

    // Browsers and fetch refuse to connect to some ports, of which 10080 is the highest.
    private static int _next = 10_100;

    public static int Next()
    {
        lock (Reservations)
        {
            while (true)
            {
                int port = _next++;
                bool isFirst = port % BlockSize == 0;
                Socket? free = TryBind(port, listens: isFirst);
                if (isFirst)
                {
                    if (free is null) _next = port + BlockSize;
                    else Reservations.Add(free);
                }
                else if (free is not null)
                {
                    free.Dispose();
                    return port;
                }
            }
        }
    }

    private static Socket? TryBind(int port, bool listens)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            if (listens) socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
