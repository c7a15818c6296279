using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Network;

/// <summary>
/// Connections that never leave the machine have no link to congest. Where the system's congestion control paces packets, as BBR does, its
/// timers are half of what a fetch costs there; Reno has none, and Linux lets every process choose it.
/// </summary>
internal static class LoopbackCongestion
{
    private const int TcpCongestion = 13;

    /// <param name="socket">One that will listen, whose connections then never begin to pace, or an accepted one.</param>
    /// <param name="address">Where the first is bound, or the peer of the second. Any other than loopback changes nothing.</param>
    public static void Simplify(Socket socket, IPAddress address)
    {
        if (!OperatingSystem.IsLinux() || !IPAddress.IsLoopback(address)) return;
        try
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpCongestion, "reno"u8);
        }
        catch (SocketException)
        {
            // The operator has fixed the choice, or a sandbox does not know it.
        }
    }
}
