namespace KafkaCompatBroker.Metrics;

/// <summary>
/// The heap of a process with nothing to do. Its heartbeats and scrapes would slowly fill the collector's youngest generation, which is
/// sized by the processor's cache and can be larger than all the rest of the node.
/// </summary>
internal static class IdleHeap
{
    // A heap within both is gone through in a moment. Large objects are mostly pooled buffers, which cost next to nothing.
    private const int SmallObjectBytesMax = 4 * 1024 * 1024;
    private const int HeapBytesMax = 64 * 1024 * 1024;

    public static void Collect()
    {
        // What is known of the heap is as old as the last collection.
        if (Math.Max(GC.GetTotalMemory(forceFullCollection: false), GC.GetGCMemoryInfo().HeapSizeBytes) >= SmallObjectBytesMax)
            GC.Collect(1);
        GCMemoryInfo heap = GC.GetGCMemoryInfo();
        long smallObjectBytes = 0;
        foreach (GCGenerationInfo generation in heap.GenerationInfo[..(GC.MaxGeneration + 1)])
            smallObjectBytes += generation.SizeAfterBytes - generation.FragmentationAfterBytes;

        // Only this kind of collection gives memory back to the system at once.
        if (smallObjectBytes < SmallObjectBytesMax && heap.HeapSizeBytes < HeapBytesMax)
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }
}
