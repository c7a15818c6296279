using System.Buffers;
using System.Numerics;
using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Threading.Buffers;

/// <summary>
/// Keeps a bounded amount of large arrays for reuse. The runtime's pool keeps arrays of every size for each thread and each processor, so
/// it gets only the small ones, for which it needs no lock. An array need not be returned. Thread-safe.
/// </summary>
public sealed class BufferPool(long idleBytesMax, TimeProvider time) : ArrayPool<byte>
{
    public const int SmallBytesMax = 128 * 1024;

    // Above this, a power of two would waste too much.
    private const int StepBytes = 1024 * 1024;
    private const int IdleMsMax = 4_000;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(200);

    // In the order of their return.
    private readonly List<(byte[] Array, long SinceMs)> _idle = [];
    private readonly Lock _lock = new();
    private long _allocatedBytes;

    public static BufferPool OfProcess { get; } = new(MemoryPlan.OfProcess.IdleBufferBytes, TimeProvider.System);

    public long IdleBytes { get; private set; }

    /// <summary>The length is rounded up, and the array is not cleared.</summary>
    /// <exception cref="InsufficientMemoryException">It would leave the other threads too little of the heap.</exception>
    public override byte[] Rent(int minimumLength)
    {
        if (minimumLength <= SmallBytesMax) return Shared.Rent(minimumLength);
        long rounded = minimumLength <= StepBytes
            ? BitOperations.RoundUpToPowerOf2((uint)minimumLength) : (minimumLength + (StepBytes - 1L)) / StepBytes * StepBytes;
        lock (_lock)
        {
            for (int at = _idle.Count - 1; at >= 0; at--)
            {
                if (_idle[at].Array.Length == rounded) return Remove(at);
            }
        }

        // Arrays of many sizes leave gaps that count against the heap's limit, and only the collection of HasRoom closes them.
        long step = MemoryPlan.OfProcess.VeryLargeBytes / 2, total = Interlocked.Add(ref _allocatedBytes, rounded);
        if (total / step != (total - rounded) / step) _ = MemoryPlan.OfProcess.HasRoom(2 * step);
        MakeRoom(minimumLength);
        return GC.AllocateUninitializedArray<byte>(rounded > Array.MaxLength ? minimumLength : (int)rounded);
    }

    public override void Return(byte[] array, bool clearArray = false)
    {
        if (clearArray) Array.Clear(array);
        if (array.Length <= SmallBytesMax)
        {
            Shared.Return(array);
            return;
        }

        if (array.Length > idleBytesMax) return;
        lock (_lock)
        {
            _idle.Add((array, time.MonotonicMs()));
            IdleBytes += array.Length;
            KeepOnly(MemoryPlan.OfProcess.Shrink(idleBytesMax));
        }
    }

    /// <summary>Leaves the arrays that nobody has needed for some seconds to the garbage collector. Call it periodically.</summary>
    public void Trim()
    {
        lock (_lock)
        {
            while (_idle is [var oldest, ..] && time.MonotonicMs() - oldest.SinceMs >= IdleMsMax) Remove(0);
        }
    }

    /// <summary>
    /// Call it before a very large allocation. Each budget lets one user exceed it, and the heap may not hold those of all budgets at once.
    /// </summary>
    /// <exception cref="InsufficientMemoryException">It would leave the other threads too little of the heap.</exception>
    public void MakeRoom(long bytes)
    {
        MemoryPlan plan = MemoryPlan.OfProcess;
        if (bytes < plan.VeryLargeBytes || plan.HasRoom(bytes)) return;
        lock (_lock) KeepOnly(0);
        if (plan.HasRoom(bytes)) return;
        throw new InsufficientMemoryException(
            $"Out of memory: no room for {bytes} bytes in a heap of {plan.HeapBytes}. Raise the memory limit.");
    }

    /// <summary>Blocks while the heap is full, at most for about the given time.</summary>
    public static void WaitForRoom(TimeSpan timeout)
    {
        for (TimeSpan waited = default; waited < timeout; waited += ProbeInterval)
        {
            try
            {
                GC.KeepAlive(GC.AllocateUninitializedArray<byte>(4 * StepBytes));
                return;
            }
            catch (OutOfMemoryException)
            {
                Thread.Sleep(ProbeInterval);
            }
        }
    }

    private void KeepOnly(long bytes)
    {
        while (IdleBytes > bytes) Remove(0);
    }

    private byte[] Remove(int at)
    {
        byte[] array = _idle[at].Array;
        _idle.RemoveAt(at);
        IdleBytes -= array.Length;
        return array;
    }
}
