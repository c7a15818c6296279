using System.Net.Sockets;

namespace KafkaCompatBroker.Threading;

/// <summary>The asynchronous half of a NetworkStream, for a non-blocking socket that a <see cref="SocketWatcher"/> waits for.</summary>
internal sealed class WatchedStream(Socket socket, SocketWatcher watcher) : DuplexStream
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty) return 0;
        try
        {
            while (true)
            {
                int count = socket.Receive(buffer.Span, SocketFlags.None, out SocketError error);
                if (error == SocketError.Success) return count;
                if (error != SocketError.WouldBlock) throw new SocketException((int)error);
                await watcher.WaitAsync(socket, SelectMode.SelectRead).WaitAsync(cancellationToken).WithoutHostPool();
            }
        }
        catch (SocketException cause)
        {
            throw new IOException(cause.Message, cause);
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            while (!buffer.IsEmpty) buffer = buffer[await SocketCalls.SendAsync(socket, buffer, cancellationToken).WithoutHostPool()..];
        }
        catch (SocketException cause)
        {
            throw new IOException(cause.Message, cause);
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
