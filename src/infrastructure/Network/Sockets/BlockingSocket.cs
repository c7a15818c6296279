using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>
/// Once a socket has been non-blocking on Unix, .NET only emulates blocking calls, through its event thread. That would cost a hand-off for
/// each response, so on Linux the descriptor is made blocking again and moves to a new <see cref="Socket"/>.
/// </summary>
internal static partial class BlockingSocket
{
    private const int SetStatusFlags = 4;

    /// <summary>Takes over a connected socket that has had no asynchronous call.</summary>
    public static Socket From(Socket socket)
    {
        if (!NativeEpoll.IsSupported || Control((int)socket.Handle, SetStatusFlags, 0) != 0) return socket;
        SafeSocketHandle handle = new(socket.Handle, ownsHandle: true);
        socket.SafeHandle.SetHandleAsInvalid();
        return new(handle);
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command, int argument);
}
