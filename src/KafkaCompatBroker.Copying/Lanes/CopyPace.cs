using System.Diagnostics;

namespace KafkaCompatBroker.Copying.Lanes;

/// <summary>Counts the bytes of all lanes, and holds them to --bytes-per-second. Thread-safe.</summary>
public sealed class CopyPace(long? bytesPerSecond)
{
    // So that 10,000 partitions and any number of brokers fit into 256 MiB. Each lane has two buffers.
    private const int BuffersBytes = 64 * 1024 * 1024;
    private const int ReadBytesMax = 8 * 1024 * 1024;
    private const int ReadBytesMin = 16 * 1024;

    private readonly Lock _lock = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private double _paidUntilMs;
    private int _lanesOverQuota;

    public long Bytes { get; private set; }

    public bool IsHoldingBack => Volatile.Read(ref _lanesOverQuota) > 0 || _paidUntilMs > _clock.Elapsed.TotalMilliseconds;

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
        double waitMs;
        lock (_lock)
        {
            if (isCopied) Bytes += bytes;
            if (bytesPerSecond is not { } rate) return;

            // The time that the read took counts, but no more than a second of idleness.
            double nowMs = _clock.Elapsed.TotalMilliseconds;
            _paidUntilMs = Math.Max(_paidUntilMs, nowMs - 1000) + (bytes * 1000.0 / rate);
            waitMs = _paidUntilMs - nowMs;
        }

        if (waitMs >= 1) stop.WaitHandle.WaitOne((int)Math.Min(waitMs, int.MaxValue));
    }
}
