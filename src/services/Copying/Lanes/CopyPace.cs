using System.Diagnostics;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Copying.Lanes;

/// <summary>Counts the bytes of all lanes, and holds them to --bytes-per-second. Thread-safe.</summary>
public sealed class CopyPace(long? bytesPerSecond)
{
    // So that 10,000 partitions and any number of brokers fit into 256 MiB. Each lane has two buffers.
    private const int BuffersBytes = 64 * 1024 * 1024;
    private const int ReadBytesMax = 8 * 1024 * 1024;
    private const int ReadBytesMin = 16 * 1024;

    // Bytes are counted after their read, so the time that it took is credited, but no more than a second of idleness.
    private readonly BytePace _pace = new(creditMs: 1_000);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private long _bytes;
    private int _lanesOverQuota;

    public long Bytes => Interlocked.Read(ref _bytes);

    public bool IsHoldingBack =>
        Volatile.Read(ref _lanesOverQuota) > 0 || (bytesPerSecond is { } rate && _pace.WaitMs(rate, _clock.ElapsedMilliseconds) > 0);

    public int ReadBytes(int lanes) =>
        (int)Math.Clamp(Math.Min(BuffersBytes / 2, bytesPerSecond ?? long.MaxValue) / Math.Max(1, lanes), ReadBytesMin, ReadBytesMax);

    /// <summary>Waits as long as the source has asked. That is no sign of a source that has stopped.</summary>
    public void WaitForQuota(int ms)
    {
        Interlocked.Increment(ref _lanesOverQuota);
        Thread.Sleep(ms);
        Interlocked.Decrement(ref _lanesOverQuota);
    }

    /// <summary>Waits until the rate allows these bytes.</summary>
    public void Count(long bytes, CancellationToken stop, bool isCopied = true)
    {
        if (isCopied) Interlocked.Add(ref _bytes, bytes);
        if (bytesPerSecond is not { } rate) return;
        double end = _pace.Charge(bytes, rate, _clock.ElapsedMilliseconds) + bytes;
        while (_pace.WaitMs(rate, _clock.ElapsedMilliseconds, end) is > 0 and var waitMs)
        {
            if (stop.WaitHandle.WaitOne((int)waitMs)) return;
        }
    }
}
