using KafkaCompatBroker.Metrics;

namespace KafkaCompatBroker.Host.Idle;

/// <summary>Keeps an idle node from holding garbage, and the parts of its executable that only the start or past work has read.</summary>
internal static class IdleMemory
{
    /// <summary>For a node that has started; until the result is disposed.</summary>
    public static IDisposable Watch(TimeProvider time)
    {
        ReleaseExecutable();
        var watch = new IdleWatch(Environment.CpuUsage.TotalTime);
        return time.CreateTimer(_ => Shrink(watch), null, IdleWatch.Interval, IdleWatch.Interval);
    }

    private static void Shrink(IdleWatch watch)
    {
        if (!watch.IsDue(Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(), GC.GetGCMemoryInfo().HeapSizeBytes)) return;
        IdleHeap.Collect();
        ReleaseExecutable();
    }

    private static void ReleaseExecutable()
    {
        if (Environment.ProcessPath is { } executable) FilePages.Release(executable);
    }
}
