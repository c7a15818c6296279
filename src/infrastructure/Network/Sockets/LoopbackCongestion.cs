using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>
/// Selects Reno congestion control for loopback connections, which have no link to congest. When the system default paces packets, as BBR
/// does, its timers are half the cost of a loopback fetch. Reno does not pace, and Linux lets every process choose it.
/// </summary>
internal static class LoopbackCongestion
{
    private const int TcpCongestion = 13;

    /// <param name="socket">A socket that will listen, whose connections then never start pacing, or an accepted socket.</param>
    /// <param name="address">The bind address of a listening socket, or the peer of an accepted one. Only loopback has an effect.</param>
    public static void UseReno(Socket socket, IPAddress address)
    {
        if (!OperatingSystem.IsLinux() || !IPAddress.IsLoopback(address)) return;
        try
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpCongestion, "reno"u8);
        }
        catch (SocketException)
        {
            // The operator has restricted the choice, or a sandbox does not support the option.
        }
    }
}
