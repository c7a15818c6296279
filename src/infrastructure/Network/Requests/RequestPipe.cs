using System.Buffers;
using System.IO.Pipelines;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Requests;

/// <summary>
/// The received bytes of a connection on their way to an <see cref="IStreamHandler"/>. Only the reading thread writes to it.
/// </summary>
internal sealed class RequestPipe
{
    private readonly GrowingPool _pool = new();
    private readonly Pipe _pipe;
    private readonly Action _onRoom;
    private int _bufferedBytes;
    private volatile bool _isFull;

    /// <param name="onRoom">Called when the handler has examined the bytes for which <see cref="TryFlush"/> returned false.</param>
    public RequestPipe(Action onRoom)
    {
        _pipe = InlinePipes.Create(_pool);
        _onRoom = onRoom;
    }

    public PipeReader Reader => _pipe.Reader;

    /// <summary>Bytes received and not yet consumed as requests.</summary>
    public int BufferedBytes => Volatile.Read(ref _bufferedBytes);

    /// <summary>The size of its segments.</summary>
    public int MemoryBytes => _pool.RentedBytes;

    public bool HasRoom => !_isFull;

    public Span<byte> Prepare() => _pipe.Writer.GetSpan();

    public void Commit(int bytes)
    {
        _pipe.Writer.Advance(bytes);
        Interlocked.Add(ref _bufferedBytes, bytes);
        if (bytes == 0) InlinePipes.ReturnEmptySegment(_pipe);
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        _pipe.Writer.Write(bytes);
        Interlocked.Add(ref _bufferedBytes, bytes.Length);
    }

    public void OnConsumed(int bytes) => Interlocked.Add(ref _bufferedBytes, -bytes);

    /// <summary>Runs the handler on the new bytes. Returns false when it is still busy with an earlier request.</summary>
    public bool TryFlush()
    {
        _isFull = true;
        ValueTask<FlushResult> flush = _pipe.Writer.FlushAsync();
        if (!flush.IsCompleted)
        {
            WaitForRoomAsync(flush).LogFailure("read of an HTTP request");
            return false;
        }

        flush.GetAwaiter().GetResult();
        _isFull = false;
        return true;
    }

    public void Complete() => _pipe.Writer.Complete();

    private async Task WaitForRoomAsync(ValueTask<FlushResult> flush)
    {
        await flush.WithoutHostPool();
        _isFull = false;
        _onRoom();
    }

    /// <summary>Counts the segments of one pipe. They grow with the bytes that have arrived, never with an announced length.</summary>
    private sealed class GrowingPool : MemoryPool<byte>
    {
        private const int SegmentBytesMin = 2 * 1024;
        private const int SegmentBytesMax = 64 * 1024;

        private int _rentedBytes;

        public int RentedBytes => Volatile.Read(ref _rentedBytes);

        public override int MaxBufferSize => SegmentBytesMax;

        /// <param name="minBufferSize">Ignored: the writer uses segments of any size.</param>
        public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
        {
            byte[] array = ArrayPool<byte>.Shared.Rent(Math.Clamp(RentedBytes, SegmentBytesMin, SegmentBytesMax));
            Interlocked.Add(ref _rentedBytes, array.Length);
            return new Segment(this, array);
        }

        protected override void Dispose(bool disposing)
        {
            // The pipe returns the segments.
        }

        private sealed class Segment(GrowingPool pool, byte[] array) : IMemoryOwner<byte>
        {
            public Memory<byte> Memory => array;

            public void Dispose()
            {
                Interlocked.Add(ref pool._rentedBytes, -array.Length);
                ArrayPool<byte>.Shared.Return(array);
            }
        }
    }
}
