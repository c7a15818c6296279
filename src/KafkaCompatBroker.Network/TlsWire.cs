using System.Buffers;
using System.Net.Sockets;

namespace KafkaCompatBroker.Network;

/// <summary>
/// The stream under an SslStream. It sends and receives several TLS records per system call, where SslStream would make one for each 16 KiB
/// record. Buffers are rented only while they hold data. One reader and one writer at a time.
/// </summary>
/// <param name="socket">The socket.</param>
/// <param name="plaintext">
/// Receives for it, so that requests run on the threads of the <see cref="ReadinessLoop"/>s, which can be replaced when a request blocks
/// one. Null where there are none.
/// </param>
internal sealed class TlsWire(Socket socket, ITransport? plaintext) : NetworkStream(socket, ownsSocket: false), ITransportEvents
{
    public const int PlainBytesMax = 64 * 1024;

    // Room for that much in the smallest records that a peer may ask for.
    private const int BufferBytes = 2 * PlainBytesMax;

    private byte[]? _received;
    private Memory<byte> _unread;
    private byte[]? _collected;
    private int _collectedBytes;
    private bool _hasReceived;
    private bool _mayHaveMore;
    private TaskCompletionSource? _readable;

    /// <summary>The limits that apply while the handshake lasts; null afterwards.</summary>
    public ConnectionAuthentication? Handshake { get; set; }

    public bool HasUnread => !_unread.IsEmpty;

    public void Start() => plaintext?.Start(this);

    public void CloseSocket()
    {
        plaintext?.Dispose();
        Socket.Dispose();
    }

    void ITransportEvents.OnReadable() => _readable!.SetResult();

    void ITransportEvents.OnSent(int bytes, TransferStatus status) => throw new InvalidOperationException("TLS sends by its socket.");

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        HasUnread ? new(Read(buffer.Span)) : ReceiveAsync(buffer, cancellationToken);

    /// <summary>Reads received bytes and never waits; 0 means the end of the stream.</summary>
    public override int Read(Span<byte> buffer)
    {
        int bytes = Math.Min(buffer.Length, _unread.Length);
        _unread.Span[..bytes].CopyTo(buffer);
        _unread = _unread[bytes..];
        if (HasUnread) return bytes;
        _unread = default;
        GiveBack(ref _received);
        return bytes;
    }

    /// <summary>Collects for <see cref="SendAsync"/>. What is written asynchronously, as the handshake is, leaves at once.</summary>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        buffer.CopyTo((_collected ??= ArrayPool<byte>.Shared.Rent(BufferBytes)).AsSpan(_collectedBytes));
        _collectedBytes += buffer.Length;
    }

    public async ValueTask SendAsync()
    {
        await WriteAsync(_collected.AsMemory(0, _collectedBytes)).ConfigureAwait(false);
        _collectedBytes = 0;
        GiveBack(ref _collected);
    }

    /// <summary>Waits until bytes or the end of the stream may have arrived, without reading them.</summary>
    public async ValueTask WaitForBytesAsync(CancellationToken token)
    {
        if (plaintext is null) await Socket.ReceiveAsync(Memory<byte>.Empty, token).ConfigureAwait(false);
        else if (!_mayHaveMore) await WaitReadableAsync(plaintext, token).ConfigureAwait(false);
        _mayHaveMore = true;
    }

    private async ValueTask<int> ReceiveAsync(Memory<byte> buffer, CancellationToken token)
    {
        int bytes;
        do
        {
            if (Handshake is { } handshake)
            {
                if (!_mayHaveMore) handshake.OnHandshakeWaitsForPeer();
                await WaitForBytesAsync(token).ConfigureAwait(false);
                handshake.OnHandshakeBytesArrived();
                await handshake.Queue;
                token.ThrowIfCancellationRequested();
            }
            else if (plaintext is null)
            {
                await Socket.ReceiveAsync(Memory<byte>.Empty, token).ConfigureAwait(false);
            }
            else if (!_mayHaveMore)
            {
                await WaitReadableAsync(plaintext, token).ConfigureAwait(false);
            }

            _mayHaveMore = false;
            _received = ArrayPool<byte>.Shared.Rent(BufferBytes);
            bytes = plaintext is null ? await Socket.ReceiveAsync(_received, token).ConfigureAwait(false) : Receive(plaintext);
        }
        while (bytes < 0);

        _unread = _received.AsMemory(0, bytes);
        // Do not compute a signature for a client that left after its ClientHello. Later, requests may arrive together with the close.
        if (!_hasReceived && Socket.Poll(0, SelectMode.SelectRead) && Socket.Available == 0) _unread = default;
        _hasReceived = true;
        return Read(buffer.Span);
    }

    private Task WaitReadableAsync(ITransport transport, CancellationToken token)
    {
        TaskCompletionSource readable = _readable = new();
        return transport.WaitReadable() ? Task.CompletedTask : readable.Task.WaitAsync(token);
    }

    // 0 at the end of the stream; -1 when nothing has come after all.
    private int Receive(ITransport transport)
    {
        TransferStatus status = transport.Receive(_received, out int bytes);
        _mayHaveMore = status == TransferStatus.Closed || bytes == _received!.Length;
        if (status != TransferStatus.WouldBlock) return bytes;
        GiveBack(ref _received);
        return -1;
    }

    private static void GiveBack(ref byte[]? buffer)
    {
        if (buffer is not null) ArrayPool<byte>.Shared.Return(buffer);
        buffer = null;
    }
}
