using System.Buffers;
using System.Buffers.Binary;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Network.Transports;

namespace KafkaCompatBroker.Network.Tls;

/// <summary>
/// The ciphertext that a socket has received. One system call brings several TLS records, and no read crosses the end of one, so that
/// SslStream never holds a record of which its caller does not know. One reader at a time.
/// </summary>
internal sealed class TlsRecords(IAsyncSocket socket)
{
    private const byte Alert = 21;
    private const byte ApplicationData = 23;
    private const int HeaderBytes = 5;
    private const int RecordBytesMax = HeaderBytes + (18 * 1024);
    private const int WindowBytes = 128 * 1024;

    // What is read ahead is outside the limits for unauthenticated connections, so it must be negligible.
    private const int UnauthenticatedWindowBytes = 4 * 1024;

    private byte[] _window = [];
    private int _start;
    private int _end;

    // What is left of a record that was read in part; 0 between two records.
    private int _recordBytesLeft;

    // Whether the socket may have bytes for which no further event follows: after a wait, and after a receive that filled the window.
    private bool _mayReceiveMore;

    /// <summary>Whether the stream has ended behind the bytes that were received.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether <see cref="Read"/> returns bytes.</summary>
    public bool HasBytes => _end - _start >= (_recordBytesLeft > 0 ? 1 : HeaderBytes);

    /// <summary>Only after the handshake.</summary>
    public bool HasWholeRecord => HasBytes && _end - _start >= RecordBytes && !HasInvalidRecord;

    /// <summary>Whether the next bytes cannot follow a handshake: plaintext, an oversized record, or a renegotiation.</summary>
    public bool HasInvalidRecord =>
        HasBytes && _recordBytesLeft == 0 && (_window[_start] is not (Alert or ApplicationData) || RecordBytes > RecordBytesMax);

    private int RecordBytes =>
        _recordBytesLeft > 0 ? _recordBytesLeft : HeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(_window.AsSpan(_start + 3));

    /// <summary>Takes what the socket has, without waiting. Only while there is no whole record.</summary>
    public void Receive(bool isAuthenticated)
    {
        int neededBytes = HasBytes ? RecordBytes : 0;
        HasEnded |= neededBytes > RecordBytesMax;
        if (HasEnded) return;
        MoveTo(Math.Max(neededBytes, isAuthenticated ? WindowBytes : UnauthenticatedWindowBytes));
        HasEnded = socket.Receive(_window.AsSpan(_end), out int bytes) == TransferStatus.Closed;
        _end += bytes;
        _mayReceiveMore = _end == _window.Length;
    }

    /// <summary>Copies received bytes of one record; 0 when there are none.</summary>
    public int Read(Span<byte> destination)
    {
        if (!HasBytes) return 0;
        int bytes = Math.Min(destination.Length, Math.Min(RecordBytes, _end - _start));
        _recordBytesLeft = RecordBytes - bytes;
        _window.AsSpan(_start, bytes).CopyTo(destination);
        _start += bytes;
        if (_start == _end) MoveTo(0);
        return bytes;
    }

    /// <summary>Waits until a receive may find something. Meanwhile it holds only the part of a record that has arrived.</summary>
    public ValueTask WaitAsync()
    {
        if (HasEnded || _mayReceiveMore) return default;
        if (_window.Length > 0) MoveTo(_end - _start);
        _mayReceiveMore = true;
        return socket.WaitReadableAsync();
    }

    private void MoveTo(int windowBytes)
    {
        byte[] window = windowBytes == _window.Length ? _window : ArrayPool<byte>.Shared.Rent(windowBytes);
        _window.AsSpan(_start.._end).CopyTo(window);
        if (window != _window) ArrayPool<byte>.Shared.Return(_window);
        (_window, _end, _start) = (window, _end - _start, 0);
    }
}
