using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// Asynchronous calls on sockets. Those of .NET complete on its thread pool, so in a host a <see cref="SocketWatcher"/> waits for
/// non-blocking sockets instead. A socket that is used here must be closed by <see cref="Close"/>.
/// </summary>
public static class SocketCalls
{
    private static readonly SocketWatcher? Watcher = Workers.UsesRuntimePool ? null : new();

    public static Task<IPAddress[]> ResolveAsync(string host, CancellationToken token = default) =>
        Watcher is null ? Dns.GetHostAddressesAsync(host, token) : Workers.Run(() => Dns.GetHostAddresses(host), token).WaitAsync(token);

    /// <summary>Connects, and returns a stream that does not own the socket.</summary>
    public static async Task<Stream> ConnectAsync(Socket socket, IPEndPoint address, CancellationToken token)
    {
        if (Watcher is null)
        {
            await socket.ConnectAsync(address, token).WithoutHostPool();
            return new NetworkStream(socket);
        }

        socket.Blocking = false;
        try
        {
            socket.Connect(address);
        }
        catch (SocketException pending) when (pending.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            await FinishConnectAsync(Watcher, socket, token).WithoutHostPool();
        }

        return new WatchedStream(socket, Watcher);
    }

    /// <summary>A stream that does not own the connected socket.</summary>
    public static Stream StreamOf(Socket socket)
    {
        if (Watcher is null) return new NetworkStream(socket);
        socket.Blocking = false;
        return new WatchedStream(socket, Watcher);
    }

    /// <summary>
    /// Returns false if <paramref name="accept"/> has the result already. Otherwise either that completes later, or
    /// <paramref name="retry"/> is called.
    /// </summary>
    public static bool BeginAccept(Socket listener, SocketAsyncEventArgs accept, Action retry)
    {
        if (Watcher is null) return listener.AcceptAsync(accept);
        listener.Blocking = false;
        try
        {
            if (!listener.Poll(0, SelectMode.SelectRead))
            {
                Watcher.WaitAsync(listener, SelectMode.SelectRead).Then(retry);
                return true;
            }

            accept.AcceptSocket = listener.Accept();
            accept.SocketError = SocketError.Success;
        }
        catch (SocketException cause)
        {
            // If the call would block, the peer has gone since the poll.
            accept.SocketError = cause.SocketErrorCode == SocketError.WouldBlock ? SocketError.ConnectionAborted : cause.SocketErrorCode;
        }

        return false;
    }

    /// <summary>Waits, without a buffer, until bytes or the end of the stream may have arrived at a non-blocking socket.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public static async ValueTask WaitReadableAsync(Socket socket)
    {
        if (Watcher is null) await socket.ReceiveAsync(Memory<byte>.Empty).WithoutHostPool();
        else if (!socket.Poll(0, SelectMode.SelectRead)) await Watcher.WaitAsync(socket, SelectMode.SelectRead).WithoutHostPool();
    }

    /// <summary>Sends some of the bytes on a non-blocking socket, and returns their number.</summary>
    public static ValueTask<int> SendAsync(Socket socket, ReadOnlyMemory<byte> bytes, CancellationToken token = default) =>
        Watcher is null ? socket.SendAsync(bytes, token) : SendWatchedAsync(Watcher, socket, bytes, token);

    /// <summary>In place of ReadExactlyAsync, whose awaits may need .NET's pool.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public static async ValueTask FillAsync(this Stream stream, Memory<byte> target)
    {
        while (!target.IsEmpty)
        {
            int count = await stream.ReadAsync(target).WithoutHostPool();
            target = count > 0 ? target[count..] : throw new EndOfStreamException();
        }
    }

    /// <summary>Disposes a socket and ends the calls that wait for it.</summary>
    public static void Close(Socket socket)
    {
        if (Watcher is null) socket.Dispose();
        else Watcher.Close(socket);
    }

    private static async Task FinishConnectAsync(SocketWatcher watcher, Socket socket, CancellationToken token)
    {
        while (true)
        {
            await watcher.WaitAsync(socket, SelectMode.SelectWrite).WaitAsync(token).WithoutHostPool();
            int error = (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            if (error != 0) throw new SocketException(error);
            if (socket.Poll(0, SelectMode.SelectWrite)) return;
        }
    }

    private static async ValueTask<int> SendWatchedAsync(
        SocketWatcher watcher, Socket socket, ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        while (true)
        {
            int sent = socket.Send(bytes.Span, SocketFlags.None, out SocketError error);
            if (error == SocketError.Success || sent > 0) return sent;
            if (error != SocketError.WouldBlock) throw new SocketException((int)error);
            await watcher.WaitAsync(socket, SelectMode.SelectWrite).WaitAsync(token).WithoutHostPool();
        }
    }
}
