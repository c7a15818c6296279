using System.Net.Sockets;

namespace KafkaCompatBroker.Network.Limits;

/// <summary>
/// Keeps the last descriptors of the process from connections. The system gives a new socket the lowest free number, so that number says
/// how many are taken at least, whoever in the process has them.
/// </summary>
internal static class DescriptorReserve
{
    /// <summary>Above the share of clients, segments keep at most an eighth open. The last 4 % are for files in brief use.</summary>
    public static bool Admits(Socket socket, ListenerOptions listener, long descriptorsMax)
    {
        int percent = listener switch
        {
            { IsOfController: true } => 96,
            { IsAuxiliary: true } => 93,
            { IsProtected: true } => 90,
            _ => 75,
        };
        return socket.SafeHandle.DangerousGetHandle() < descriptorsMax * percent / 100;
    }
}
