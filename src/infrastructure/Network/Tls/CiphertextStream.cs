using System.Net.Sockets;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Tls;

/// <summary>
/// The stream under an SslStream. The handshake uses its asynchronous calls. Afterwards only the others are used, which never wait.
/// </summary>
internal sealed class CiphertextStream(Socket socket, TlsRecords input, SendBuffer output) : DuplexStream
{
    private bool _isHandshakeBegun;

    /// <summary>The limits that apply while the handshake lasts; null afterwards.</summary>
    public ConnectionAuthentication? Handshake { get; set; }

    /// <summary>Cannot be cancelled; closing the socket ends the wait.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Handshake is { } handshake) await WaitForTurnAsync(handshake, cancellationToken).WithoutHostPool();
        else await ReceiveAsync().WithoutHostPool();
        return input.Read(buffer.Span);
    }

    /// <exception cref="NoRecordException">SslStream would take a result of 0 for the end of the stream.</exception>
    public override int Read(Span<byte> buffer) => input.HasWholeRecord ? input.Read(buffer) : throw new NoRecordException();

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    /// <summary>Writes the records of responses, which the transport flushes together.</summary>
    public override void Write(ReadOnlySpan<byte> buffer) => output.Write(buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <summary>Sends the records of handshakes and alerts at once.</summary>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        output.Write(buffer.Span);
        if (!await output.FlushAsync().WithoutHostPool()) throw new IOException("The connection has ended.");
    }

    private async ValueTask ReceiveAsync()
    {
        while (!input.HasBytes && !input.HasEnded)
        {
            await input.WaitAsync().WithoutHostPool();
            input.Receive(isAuthenticated: false);
        }
    }

    /// <summary>Waits for the next bytes of a handshake, and continues in the queue for costly steps of authentication.</summary>
    private async ValueTask WaitForTurnAsync(ConnectionAuthentication handshake, CancellationToken token)
    {
        if (!input.HasBytes)
        {
            handshake.OnHandshakeWaitsForPeer();
            await ReceiveAsync().WithoutHostPool();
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

    /// <summary>The next record has not arrived. As after a timeout of a socket, SslStream passes it on and can be read again.</summary>
    public sealed class NoRecordException : IOException;
}
