using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Transports;

/// <summary>
/// The sending half of a transport on a <see cref="SendBuffer"/>. Bytes count as sent only when the kernel has them, so that a connection
/// which closes after a response does not lose it. Used by one thread at a time.
/// </summary>
/// <param name="buffer">Gathers the bytes of one send.</param>
/// <param name="write">Writes bytes to the buffer, as they are or encrypted. Returns false when the connection has ended.</param>
internal sealed class BufferedSender(SendBuffer buffer, Func<ReadOnlySpan<byte>, bool> write)
{
    // Seven full TLS records, which fit a pooled array of 128 KiB.
    private const int FlushedBytesMax = 7 * 16 * 1024;

    // Room for the headers and tags of TLS records. If it is too little, the buffer grows.
    private const int OverheadBytes = 2 * 1024;

    private Task<bool>? _flush;
    private int _flushedBytes;

    /// <summary>After <c>WouldBlock</c> the buffer holds the bytes, and the next call must be <see cref="SendWaiting"/>.</summary>
    public TransferStatus Send(ReadOnlySpan<ReadOnlyMemory<byte>> pieces, out int bytes)
    {
        bytes = 0;
        if (Write(pieces) is not TransferStatus.Done and var failure) return failure;
        _flush = buffer.FlushAsync();
        return _flush.IsCompleted ? EndFlush(out bytes) : TransferStatus.WouldBlock;
    }

    /// <inheritdoc cref="ITransport.SendWaiting"/>
    public bool SendWaiting(ReadOnlyMemory<byte> piece, ITransportEvents events, out int bytes, out TransferStatus status)
    {
        bytes = 0;
        status = TransferStatus.WouldBlock;
        if (_flush is null) status = Send([piece], out bytes);
        if (status != TransferStatus.WouldBlock) return true;
        ReportLater(_flush!, events);
        return false;
    }

    private void ReportLater(Task flush, ITransportEvents events) => flush.WithoutHostPool().UnsafeOnCompleted(() =>
    {
        TransferStatus status = EndFlush(out int bytes);
        events.OnSent(bytes, status);
    });

    private TransferStatus Write(ReadOnlySpan<ReadOnlyMemory<byte>> pieces)
    {
        long offered = 0;
        foreach (ReadOnlyMemory<byte> piece in pieces) offered += piece.Length;
        int left = _flushedBytes = (int)Math.Min(offered, FlushedBytesMax);
        buffer.Reserve(left + OverheadBytes);
        try
        {
            for (int index = 0; left > 0; index++)
            {
                ReadOnlySpan<byte> part = pieces[index][..Math.Min(left, pieces[index].Length)].Span;
                if (!write(part)) return TransferStatus.Closed;
                left -= part.Length;
            }
        }
        catch (IOException)
        {
            // Memory that is backed by a file fails on access.
            return TransferStatus.Unreadable;
        }

        return TransferStatus.Done;
    }

    private TransferStatus EndFlush(out int bytes)
    {
        bool isSent = _flush is { IsCompletedSuccessfully: true, Result: true };
        _flush = null;
        bytes = isSent ? _flushedBytes : 0;
        return isSent ? TransferStatus.Done : TransferStatus.Closed;
    }
}
