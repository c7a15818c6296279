using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.LoadGenerator.Limit;

/// <summary>Blocking loopback sockets: each call here is one system call, or as many as the bytes need.</summary>
internal static partial class BareSocket
{
    /// <summary>The size of a fetch request and of a produce response, roughly.</summary>
    public const int ShortMessageBytes = 64;

    public static (Socket Near, Socket Far) Pair()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        far.Connect(listener.LocalEndPoint!);
        Socket near = listener.Accept();
        near.NoDelay = true;
        return (near, far);
    }

    /// <summary>Fills the buffer; false when the peer has finished.</summary>
    public static bool TryReceive(Socket socket, Span<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            int received = socket.Receive(buffer);
            if (received == 0) return false;
            buffer = buffer[received..];
        }

        return true;
    }

    public static void SendFile(Socket socket, SafeFileHandle file, long position, int count)
    {
        for (long end = position + count; position < end;)
        {
            if (SendFile((int)socket.Handle, (int)file.DangerousGetHandle(), ref position, (nuint)(end - position)) <= 0)
            {
                throw new IOException($"sendfile failed: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "sendfile", SetLastError = true)]
    private static partial nint SendFile(int socket, int file, ref long position, nuint count);
}
