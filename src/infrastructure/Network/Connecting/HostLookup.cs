using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Connecting;

/// <summary>One look-up of a host name.</summary>
internal sealed class HostLookup(IPAddress[] remembered, Task ended)
{
    public long StartedMs { get; } = Workers.Time.MonotonicMs();

    public Task Ended => ended;

    /// <summary>The answer, and without one the last good answer, in the order in which to try them.</summary>
    public IPAddress[] Addresses { get; set; } = remembered;

    /// <summary>The reason, if it has ended without addresses.</summary>
    public SocketError Error { get; set; } = SocketError.NoData;

    /// <summary>Whether the answer has ended a connection to a remembered address.</summary>
    public bool HasShutDown { get; private set; }

    /// <summary>Whether the previous look-up has done that.</summary>
    public bool FollowsWrongAnswer { get; init; }

    /// <summary>Another node may have a remembered address by now, and would refuse the requests on that connection for ever.</summary>
    public void ShutDownUnlessConfirmed(Socket socket, IPAddress address)
    {
        if (ended.IsCompleted) Compare();
        else ended.ThenInline(Compare);

        void Compare()
        {
            if (Addresses is [] || Array.IndexOf(Addresses, address) >= 0) return;
            HasShutDown = true;
            try
            {
                socket.Shutdown(SocketShutdown.Both);
            }
            catch (Exception cause) when (cause is SocketException or ObjectDisposedException)
            {
                // It has ended already.
            }
        }
    }
}
