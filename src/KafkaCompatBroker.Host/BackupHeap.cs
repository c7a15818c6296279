namespace KafkaCompatBroker.Host;

/// <summary>
/// Keeps the heap of a backup near what it uses. A backup often runs beside a node, whose page cache its garbage would displace: by itself
/// the runtime lets that grow to the size of the processor's cache, and keeps the buffers of points that have been read.
/// </summary>
internal sealed class BackupHeap : IDisposable
{
    private const int CheckMs = 10;
    private const long GarbageBytesMin = 16 * 1024 * 1024;

    private readonly Timer _timer;
    private long _limitBytes = GarbageBytesMin;

    public BackupHeap() => _timer = new(_ => Check(), null, CheckMs, CheckMs);

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        if (GC.GetTotalMemory(forceFullCollection: false) < _limitBytes) return;
        GC.Collect();

        // The work of a collection grows with what is in use, and so does the room until the next.
        long usedBytes = GC.GetTotalMemory(forceFullCollection: false);
        _limitBytes = usedBytes + Math.Max(GarbageBytesMin, usedBytes / 3);
    }
}
