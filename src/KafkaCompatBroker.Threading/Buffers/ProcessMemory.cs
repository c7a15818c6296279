namespace KafkaCompatBroker.Threading.Buffers;

/// <summary>The heap limit of the process, and the number of busy threads that it has room for.</summary>
public static class ProcessMemory
{
    // A thread that serves requests may keep a megabyte of pooled arrays, and use several more to decompress a batch.
    private const int HeapBytesPerThread = 32 * 1024 * 1024;
    private const int ProbeBytes = 4 * 1024 * 1024;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The runtime reads the limit of a container, and allows its heap three quarters of it.</summary>
    public static long HeapBytesMax { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>The count for whatever exists once per processor. A container without a CPU limit sees all of its host's.</summary>
    public static int Processors { get; } = ProcessorsFor(HeapBytesMax, Environment.ProcessorCount);

    /// <summary>Blocks while the heap is full, at most for about the given time.</summary>
    public static void WaitForRoom(TimeSpan timeout)
    {
        for (TimeSpan waited = default; waited < timeout; waited += ProbeInterval)
        {
            try
            {
                GC.KeepAlive(GC.AllocateUninitializedArray<byte>(ProbeBytes));
                return;
            }
            catch (OutOfMemoryException)
            {
                Thread.Sleep(ProbeInterval);
            }
        }
    }

    public static int ProcessorsFor(long heapBytes, int processors) =>
        (int)Math.Min(processors, Math.Max(2, heapBytes / HeapBytesPerThread));
}
