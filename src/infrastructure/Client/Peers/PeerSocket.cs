using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Network.Connecting;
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

    /// <param name="blocks">Whether this call and all calls of the stream block their thread, and so complete on it.</param>
    public async Task<Stream> ConnectAsync(Connector connector, DnsEndPoint server, bool blocks, Action<IPAddress[]> onResolved)
    {
        ConnectOptions options =
            new() { ReceiveBufferBytes = receiveBufferBytes, OnResolved = onResolved, ShouldAbort = () => _isDisposed };
        Socket socket = blocks ? connector.Connect(server, options) : await connector.ConnectAsync(server, options).WithoutHostPool();
        _socket = socket;
        Interlocked.MemoryBarrier();
        if (_isDisposed) socket.Dispose();
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeoutOption, BitConverter.GetBytes(UnacknowledgedMsMax));
        }

        return blocks ? new BlockingStream(socket) : SocketCalls.StreamOf(socket);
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
