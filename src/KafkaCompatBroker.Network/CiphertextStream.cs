using System.Net.Sockets;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network;

/// <summary>
/// The stream under an SslStream: the two pipes of a socket. They move several TLS records per system call, where SslStream would make
/// one for each record of 16 KiB.
/// </summary>
internal sealed class CiphertextStream(Socket socket, ReceivePipe input, SendPipe output) : DuplexStream
{
    private bool _isHandshakeBegun;

    /// <summary>The limits that apply while the handshake lasts; null afterwards.</summary>
    public ConnectionAuthentication? Handshake { get; set; }

    /// <summary>Cannot be cancelled; closing the socket ends the wait.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Handshake is { } handshake) await WaitForTurnAsync(handshake, cancellationToken).WithoutHostPool();
        else await input.WaitReadableAsync().WithoutHostPool();
        return input.Read(buffer.Span);
    }

    /// <summary>Reads received bytes and never waits; 0 means the end of the stream.</summary>
    public override int Read(Span<byte> buffer) => input.Read(buffer);

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    /// <summary>Writes the records of responses, which the transport flushes together.</summary>
    public override void Write(ReadOnlySpan<byte> buffer) => output.Write(buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <summary>Sends the records of handshakes and alerts at once.</summary>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        output.Reserve(buffer.Length);
        output.Write(buffer.Span);
        if (!await output.FlushAsync().WithoutHostPool()) throw new IOException("The connection has ended.");
    }

    /// <summary>Waits for the next bytes of a handshake, and continues in the queue for costly steps of authentication.</summary>
    private async ValueTask WaitForTurnAsync(ConnectionAuthentication handshake, CancellationToken token)
    {
        if (!input.IsReadable())
        {
            handshake.OnHandshakeWaitsForPeer();
            await input.WaitReadableAsync().WithoutHostPool();
            handshake.OnHandshakeBytesArrived();
        }
        else if (_isHandshakeBegun)
        {
            return;
        }

        await handshake.Queue;
        token.ThrowIfCancellationRequested();
        // Do not compute a signature for a client that left after its ClientHello. Later, requests may arrive together with the close.
        if (!_isHandshakeBegun && socket.Poll(0, SelectMode.SelectRead) && socket.Available == 0) throw new EndOfStreamException();
        _isHandshakeBegun = true;
    }
}
