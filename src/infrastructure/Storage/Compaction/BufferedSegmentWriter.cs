using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>
/// Gathers the batches that compaction or a repair keeps, and appends them to a new segment in large pieces. A write call costs more than
/// all other work on a batch of one record.
/// </summary>
internal sealed class BufferedSegmentWriter(Segment segment, DiskReserve reserve) : IDisposable
{
    private readonly byte[] _buffer = BufferPool.OfProcess.Rent(BufferPool.SmallBytesMax);
    private int _filled;

    /// <summary>The batch may be in a mapping. One that does not fit is not copied, so that memory does not depend on its size.</summary>
    public void Add(ReadOnlySpan<byte> batch)
    {
        if (batch.TryCopyTo(_buffer.AsSpan(_filled)))
        {
            _filled += batch.Length;
            return;
        }

        reserve.AdmitCompaction(_filled + batch.Length);
        segment.AppendCompacted(_buffer.AsSpan(0, _filled), batch);
        _filled = 0;
    }

    /// <summary>Appends what is still gathered.</summary>
    public void Finish()
    {
        if (_filled == 0) return;
        reserve.AdmitCompaction(_filled);
        segment.Append(_buffer.AsSpan(0, _filled));
        _filled = 0;
    }

    public void Dispose() => BufferPool.OfProcess.Return(_buffer);
}
