using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Host.Logging;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Host;

/// <summary>Tells systemd how far a service of <c>Type=notify</c> is, so that what depends on it starts when clients are served.</summary>
/// <param name="address">NOTIFY_SOCKET: a path, or @ and an abstract name; null when nobody asks.</param>
/// <param name="logger">Told when the notice does not arrive.</param>
internal sealed class ServiceNotice(string? address, ILogger logger)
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
