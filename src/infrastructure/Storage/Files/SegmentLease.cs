using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Keeps the bytes behind a <see cref="LogSlice"/> readable. All users of a file share one lease: every acquisition is paired with exactly
/// one <see cref="Dispose"/>, and the file is closed when its owner and the last reader have released it.
/// </summary>
public sealed class SegmentLease : IDisposable
{
    private readonly Action? _lastReleased;
    private readonly byte[]? _buffer;
    private readonly HeapReadBudget? _heapReads;
    private int _references = 1;

    internal SegmentLease(Action? lastReleased) => _lastReleased = lastReleased;

    /// <summary>Of a copy in an array of the <see cref="BufferPool"/>. The budget counts the array until it is returned.</summary>
    internal SegmentLease(byte[] buffer, HeapReadBudget? heapReads)
    {
        (_buffer, _heapReads) = (buffer, heapReads);
        heapReads?.Take(buffer.Length);
    }

    /// <summary>A lease on nothing, for empty slices.</summary>
    public static SegmentLease None { get; } = new(null);

    internal int Holders => Volatile.Read(ref _references);

    internal bool TryAcquire()
    {
        int seen = Volatile.Read(ref _references);
        while (seen > 0)
        {
            int before = Interlocked.CompareExchange(ref _references, seen + 1, seen);
            if (before == seen)
            {
                return true;
            }

            seen = before;
        }

        return false;
    }

    /// <summary>Releases the owner's reference only if no reader is left; afterwards the lease cannot be acquired.</summary>
    internal bool TryRetire()
    {
        if (Interlocked.CompareExchange(ref _references, 0, 1) != 1)
        {
            return false;
        }

        Free();
        return true;
    }

    /// <summary>Gives one acquisition back.</summary>
    public void Dispose()
    {
        if (_lastReleased is null && _buffer is null)
        {
            return;
        }

        int left = Interlocked.Decrement(ref _references);
        if (left == 0)
        {
            Free();
        }
        else if (left < 0)
        {
            throw new InvalidOperationException("A segment lease was released more often than acquired.");
        }
    }

    private void Free()
    {
        _lastReleased?.Invoke();
        if (_buffer is null) return;
        _heapReads?.Give(_buffer.Length);
        BufferPool.OfProcess.Return(_buffer);
    }
}
