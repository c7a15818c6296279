using System.Net.Sockets;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>A socket that uses only calls that every system has.</summary>
internal sealed class PortableSocket(Socket socket) : IAsyncSocket
{
    private const int WaitingBytesMax = 512;

    public bool HasPeerClosed => Receive(stackalloc byte[1], SocketFlags.Peek, out _) == TransferStatus.Closed;

    public void Start()
    {
        try
        {
            socket.Blocking = false;
        }
        catch (ObjectDisposedException)
        {
            // The connection was closed while it opened; the first receive finds that.
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WaitReadableAsync()
    {
        try
        {
            await SocketCalls.WaitReadableAsync(socket).WithoutHostPool();
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            // The receive that follows finds the end.
        }
    }

    public TransferStatus Receive(Span<byte> destination, out int bytes) => Receive(destination, SocketFlags.None, out bytes);

    private TransferStatus Receive(Span<byte> destination, SocketFlags flags, out int bytes)
    {
        try
        {
            bytes = socket.Receive(destination, flags, out SocketError error);
            if (error == SocketError.Success) return bytes > 0 ? TransferStatus.Done : TransferStatus.Closed;
            return error == SocketError.WouldBlock ? TransferStatus.WouldBlock : TransferStatus.Closed;
        }
        catch (ObjectDisposedException)
        {
            bytes = 0;
            return TransferStatus.Closed;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            int sentBytes = socket.Send(bytes.Span, SocketFlags.None, out SocketError error);
            if (error != SocketError.WouldBlock) return error == SocketError.Success ? sentBytes : 0;
            // A socket keeps the buffer of its last asynchronous send alive, so it waits with a small copy instead of the segment.
            return await SocketCalls.SendAsync(socket, bytes[..Math.Min(bytes.Length, WaitingBytesMax)].ToArray()).WithoutHostPool();
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            return 0;
        }
    }

    public void Dispose()
    {
        try
        {
            // Without this, .NET resets a socket that has a call waiting, and the peer loses the end of its last response.
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            // The connection has ended already.
        }

        SocketCalls.Close(socket);
    }

    private static bool IsEnd(Exception cause) => cause is SocketException or ObjectDisposedException or OperationCanceledException;
}
