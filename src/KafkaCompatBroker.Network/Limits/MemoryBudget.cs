using System.Collections.Concurrent;
using KafkaCompatBroker.Network.Requests;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Network.Limits;

/// <summary>
/// Receive memory of all connections. A connection that wants a large buffer when none is left stops reading and is woken, oldest
/// first, when memory returns: back-pressure instead of allocation.
/// </summary>
internal sealed class MemoryBudget(long bytesMax, long reserveBytes = 0)
{
    private readonly ConcurrentQueue<ConnectionReader> _waiting = new();

    // Only a budget with a reserve may shrink: half-read frames could otherwise fill it and wait for each other.
    private readonly MemoryShare _share = new(bytesMax, reserveBytes > 0 ? MemoryShare.Common : null);

    // The size and the number of the buffers from the reserve, which lets one connection finish its frame when the budget is used up.
    private long _reserveUsed;
    private int _reserveBuffers;

    public long UsedBytes => _share.UsedBytes;

    public bool IsSpent => UsedBytes - Volatile.Read(ref _reserveUsed) >= _share.LimitBytes;

    /// <summary>Small frames may exceed the budget by half, so that they do not wait behind large ones.</summary>
    public bool HasRoomForSmallFrames => UsedBytes - Volatile.Read(ref _reserveUsed) - bytesMax < bytesMax / 2;

    public bool HasWaiters => !_waiting.IsEmpty;

    /// <summary>The reserve does not count here: its user may be slow, and all others would wait for it.</summary>
    public bool TryTake(long bytes) => TryTake(bytes, _share.LimitBytes + Volatile.Read(ref _reserveUsed));

    /// <summary>Takes memory beyond the budget, unless another connection has some. <see cref="ReleaseReserve"/> must follow.</summary>
    public bool TryUseReserve(long bytes, bool hasReserve)
    {
        if ((Interlocked.Increment(ref _reserveBuffers) == 1 || hasReserve) && TryTake(bytes, bytesMax + reserveBytes)) return true;
        ReleaseReserve(0);
        return false;
    }

    public void CountReserve(long bytes) => Interlocked.Add(ref _reserveUsed, bytes);

    public void ReleaseReserve(long bytes)
    {
        Interlocked.Add(ref _reserveUsed, -bytes);
        Interlocked.Decrement(ref _reserveBuffers);
    }

    private bool TryTake(long bytes, long limit)
    {
        if (UsedBytes + bytes > limit) return false;
        if (_share.Add(bytes) <= limit) return true;
        _share.Add(-bytes);
        return false;
    }

    /// <summary>For small buffers: always granted, but counted.</summary>
    public void Take(long bytes) => _share.Add(bytes);

    public void Give(long bytes)
    {
        _share.Add(-bytes);
        if (_waiting.TryDequeue(out ConnectionReader? reader)) reader.OnMemoryAvailable();
    }

    public void Enqueue(ConnectionReader reader) => _waiting.Enqueue(reader);

    /// <summary>
    /// Called by the timer: lets every waiter retry, in case memory was returned between its failed attempt and its enqueuing.
    /// </summary>
    public void WakeAll()
    {
        for (int left = _waiting.Count; left > 0 && _waiting.TryDequeue(out ConnectionReader? reader); left--) reader.OnMemoryAvailable();
    }
}
