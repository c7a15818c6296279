using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>
/// Pooled memory for responses that are fully processed before the next request. It saves allocations and page faults when large
/// responses repeat. It must not be reused after a failed call, because a receive may still be writing into it.
/// </summary>
/// <param name="budget">If given, a large response waits in its socket for this memory, and each call needs a release.</param>
public sealed class PooledFrame(MemoryQueue? budget = null)
{
    private readonly Lock _lock = new();
    private byte[] _bytes = [];
    private readonly MemoryQueue.User? _memory = budget is null ? null : new(budget);
    private volatile bool _isAbandoned;

    /// <summary>Returns memory for a response, overwriting the previous one.</summary>
    /// <exception cref="IOException">The caller has given up.</exception>
    public Memory<byte> Room(int size)
    {
        if (_isAbandoned) throw new IOException("The response came after its request had failed.");
        if (_bytes.Length < size)
        {
            ReturnBytes();
            _bytes = BufferPool.OfProcess.Rent(size);
        }

        return _bytes.AsMemory(0, size);
    }

    /// <summary>Gives the memory back once the response is processed. The frame may then be used again.</summary>
    public void Release()
    {
        ReturnBytes();
        _memory?.Resize(0);
    }

    /// <summary>Releases the budget after a failed call, and leaves the memory to the garbage collector.</summary>
    public void Abandon()
    {
        lock (_lock)
        {
            _isAbandoned = true;
            _memory?.Resize(0);
        }
    }

    /// <summary>What to wait for before <see cref="Room"/>; null if nothing.</summary>
    internal Task? Reserve(int size)
    {
        if (_memory is null || size <= BufferPool.SmallBytesMax) return null;
        lock (_lock) return _isAbandoned || _memory.TryGrow(size) ? null : _memory.WaitAsync(size);
    }

    private void ReturnBytes()
    {
        if (_bytes.Length > 0) BufferPool.OfProcess.Return(_bytes);
        _bytes = [];
    }
}
