using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>The socket of a <see cref="NodeConnection"/>. Disposing it from another thread ends a pending connect or receive.</summary>
/// <param name="receiveBufferBytes">The socket receive buffer size; the system default when not positive.</param>
public sealed class PeerSocket(int receiveBufferBytes) : IDisposable
{
    // After a network partition heals, a new connection works at once, while an old one waits for TCP's exponential retransmission backoff.
    private const int UnacknowledgedMsMax = 4_000;
    private const int TcpUserTimeoutOption = 18;

    private volatile Socket? _socket;
    private volatile bool _isDisposed;

    public static Socket Create(int receiveBufferBytes, AddressFamily family = AddressFamily.InterNetwork)
    {
        Socket socket = new(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        // Must be set before connecting, when TCP fixes the largest window.
        if (receiveBufferBytes > 0) socket.ReceiveBufferSize = receiveBufferBytes;
        if (!OperatingSystem.IsLinux()) return socket;
        Span<byte> value = stackalloc byte[sizeof(int)];
        MemoryMarshal.Write(value, UnacknowledgedMsMax);
        socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeoutOption, value);
        return socket;
    }

    /// <summary>Tries each address in turn, each with a new socket, because a socket cannot be reused after a failure.</summary>
    /// <param name="addresses">The addresses of the host.</param>
    /// <param name="blocks">Whether this call and all calls of the stream block their thread, and so complete on it.</param>
    /// <param name="token">Ends the attempt.</param>
    public async Task<Stream> ConnectAsync(IPAddress[] addresses, int port, bool blocks, CancellationToken token)
    {
        SocketException? last = null;
        foreach (IPAddress address in addresses)
        {
            try
            {
                Socket socket = _socket = Create(receiveBufferBytes, address.AddressFamily);
                Interlocked.MemoryBarrier();
                if (_isDisposed) socket.Dispose();
                if (blocks) return BlockingStream.Connect(socket, new IPEndPoint(address, port));
                return await SocketCalls.ConnectAsync(socket, new IPEndPoint(address, port), token).WithoutHostPool();
            }
            catch (SocketException cause)
            {
                if (_socket is { } failed) SocketCalls.Close(failed);
                last = cause;
            }
        }

        throw last ?? new SocketException((int)SocketError.HostNotFound);
    }

    public void Dispose()
    {
        _isDisposed = true;
        Interlocked.MemoryBarrier();
        if (_socket is { } socket) SocketCalls.Close(socket);
    }

    // After one asynchronous call on a socket, .NET would route every later wait through its own event thread.
    private sealed class BlockingStream(Socket socket) : NetworkStream(socket)
    {
        public static BlockingStream Connect(Socket socket, IPEndPoint address)
        {
            socket.Connect(address);
            return new(socket);
        }

        // In a derived class, NetworkStream copies every span through a pooled array.
        public override int Read(Span<byte> buffer)
        {
            // SslStream reads no bytes first, so as to wait without a buffer. That would be a second system call for each response.
            if (buffer.IsEmpty) return 0;
            int count = Socket.Receive(buffer, SocketFlags.None, out SocketError error);
            return error == SocketError.Success ? count : throw Failure(error);
        }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            while (!buffer.IsEmpty)
            {
                buffer = buffer[Socket.Send(buffer, SocketFlags.None, out SocketError error)..];
                if (error != SocketError.Success) throw Failure(error);
            }
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            new(Read(buffer.Span));

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Write(buffer.Span);
            return default;
        }

        private static IOException Failure(SocketError error)
        {
            SocketException cause = new((int)error);
            return new(cause.Message, cause);
        }
    }
}
