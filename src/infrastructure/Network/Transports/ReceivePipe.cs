using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Transports;

/// <summary>
/// The bytes that a socket has received. A loop fills the pipe and is at most one segment ahead of the reader; it waits for the socket
/// without a segment. One reader at a time.
/// </summary>
internal sealed class ReceivePipe(IAsyncSocket socket)
{
    private const int SegmentBytes = 128 * 1024;

    // What is read ahead is outside the limits for unauthenticated connections, so it must be negligible.
    private const int UnauthenticatedSegmentBytes = 4 * 1024;

    private const int ReceivesPerTurnMax = 32;

    private readonly Pipe _pipe = InlinePipes.Create();
    private ReadOnlySequence<byte> _unread;
    private bool _isCompleted;
    private volatile bool _hasPeerClosed;

    /// <summary>Whether the loop has reached the end of the stream, even if the reader has not.</summary>
    public bool HasPeerClosed => _hasPeerClosed;

    /// <param name="events">Its authentication decides how much is read ahead.</param>
    /// <param name="isReadable">Whether the caller has already waited for the socket.</param>
    public void Start(ITransportEvents events, bool isReadable) => FillAsync(events, isReadable).OnFailure(_ => End());

    /// <summary>Whether <see cref="Read"/> finds bytes or the end of the stream. Not during <see cref="WaitReadableAsync"/>.</summary>
    public bool IsReadable() => !_unread.IsEmpty || _isCompleted || (_pipe.Reader.TryRead(out ReadResult result) && Take(result));

    /// <summary>Waits until <see cref="IsReadable"/>.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WaitReadableAsync()
    {
        while (_unread.IsEmpty && !_isCompleted) Take(await _pipe.Reader.ReadAsync().WithoutHostPool());
    }

    /// <summary>Copies the bytes that <see cref="IsReadable"/> has found. Returns 0 when there are none.</summary>
    public int Read(Span<byte> destination)
    {
        int bytes = (int)Math.Min(destination.Length, _unread.Length);
        if (bytes == 0) return 0;
        _unread.Slice(0, bytes).CopyTo(destination);
        _unread = _unread.Slice(bytes);
        if (_unread.IsEmpty) ReturnSegment();
        return bytes;
    }

    private bool Take(ReadResult result)
    {
        _unread = result.Buffer;
        _isCompleted = result.IsCompleted;
        if (!_unread.IsEmpty) return true;
        ReturnSegment();
        return _isCompleted;
    }

    private void ReturnSegment()
    {
        SequencePosition end = _unread.End;
        _unread = default;
        _pipe.Reader.AdvanceTo(end);
    }

    private async Task FillAsync(ITransportEvents events, bool isReadable)
    {
        PipeWriter writer = _pipe.Writer;
        int receives = 0;
        while (true)
        {
            if (!isReadable)
            {
                ValueTask readable = socket.WaitReadableAsync();
                if (!readable.IsCompleted) receives = 0;
                await readable.WithoutHostPool();
            }

            // Requests run inside the flush, so a peer that never pauses would starve the other connections of this thread.
            if (++receives > ReceivesPerTurnMax)
            {
                receives = 0;
                await Workers.Switch();
            }

            Span<byte> segment = writer.GetSpan(events.Authentication is { IsPending: true } ? UnauthenticatedSegmentBytes : SegmentBytes);
            TransferStatus status = socket.Receive(segment, out int bytes);
            if (status == TransferStatus.Closed) break;
            isReadable = bytes == segment.Length;
            writer.Advance(bytes);
            if (bytes == 0) InlinePipes.ReturnEmptySegment(_pipe);
            else await writer.FlushAsync().WithoutHostPool();
        }

        End();
    }

    private void End()
    {
        _hasPeerClosed = true;
        _pipe.Writer.Complete();
    }
}
