using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Host.Logging;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Host;

/// <summary>
/// Reports the state of a <c>Type=notify</c> service to systemd, so that dependent units start once the node serves clients.
/// </summary>
/// <param name="address">NOTIFY_SOCKET: a path, or @ and an abstract name; null when it is not set.</param>
/// <param name="logger">Logs a notification that could not be sent.</param>
internal sealed class SystemdNotifier(string? address, ILogger logger)
{
    public void Ready() => Send("READY=1");

    public void Stopping() => Send("STOPPING=1");

    private void Send(string state)
    {
        if (string.IsNullOrEmpty(address)) return;
        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.SendTo(Encoding.ASCII.GetBytes(state), new UnixDomainSocketEndPoint(address[0] == '@' ? '\0' + address[1..] : address));
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException)
        {
            HostLog.NoticeFailed(logger, state, address, cause.Message);
        }
    }
}
