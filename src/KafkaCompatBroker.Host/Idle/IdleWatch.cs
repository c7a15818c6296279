namespace KafkaCompatBroker.Host.Idle;

/// <summary>
/// Decides when to return memory to the operating system: never under load, where the pause would add latency, and not for a small amount.
/// </summary>
/// <param name="cpuBefore">The CPU time that the process has used when the first interval begins.</param>
internal sealed class IdleWatch(TimeSpan cpuBefore)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // Idleness is measured by CPU time, because a node can move gigabytes and hardly allocate.
    private const double IdleShareOfCore = 0.02;
    private const int GarbageBytesMin = 1024 * 1024;

    // In a large heap a collection takes longer, and a megabyte matters less.
    private const double GarbageShareOfHeap = 0.25;

    private long _collectedBytes;

    /// <summary>Called once per interval with the process totals.</summary>
    public bool IsDue(TimeSpan cpu, long allocatedBytes, long heapBytes)
    {
        var isDue = cpu - cpuBefore < Interval * IdleShareOfCore
            && allocatedBytes - _collectedBytes >= Math.Max(GarbageBytesMin, heapBytes * GarbageShareOfHeap);
        cpuBefore = cpu;
        if (isDue) _collectedBytes = allocatedBytes;
        return isDue;
    }
}
