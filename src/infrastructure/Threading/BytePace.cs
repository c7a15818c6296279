namespace KafkaCompatBroker.Threading;

/// <summary>
/// Spaces transfers so that together they stay within a rate. It counts bytes rather than time, so a changed rate also applies to the
/// transfers that already wait. Thread-safe.
/// </summary>
/// <param name="creditMs">How much idle time later transfers may make up for.</param>
public sealed class BytePace(long creditMs = 0)
{
    private const long WaitMsMax = 1_000;

    private readonly Lock _lock = new();
    private double _chargedBytes;
    private double _paidBytes;
    private long _paidAtMs;

    /// <summary>Counts a transfer, and returns its position in the queue: the number of bytes that were charged before it.</summary>
    public double Charge(long bytes, double bytesPerSecond, long nowMs)
    {
        lock (_lock)
        {
            Pay(bytesPerSecond, nowMs);
            _chargedBytes += bytes;
            return _chargedBytes - bytes;
        }
    }

    /// <summary>
    /// How long to wait for the bytes before a position, or for all bytes. It is at most a second, because the rate may change: call it
    /// again until it returns 0.
    /// </summary>
    public long WaitMs(double bytesPerSecond, long nowMs, double position = double.MaxValue)
    {
        lock (_lock)
        {
            Pay(bytesPerSecond, nowMs);
            double owedBytes = Math.Min(position, _chargedBytes) - _paidBytes;
            return owedBytes <= 0 ? 0 : (long)Math.Min(owedBytes * 1000 / bytesPerSecond, WaitMsMax);
        }
    }

    private void Pay(double bytesPerSecond, long nowMs)
    {
        if (nowMs <= _paidAtMs) return;
        double creditBytes = creditMs == 0 ? 0 : creditMs / 1000.0 * bytesPerSecond;
        _paidBytes = Math.Min(_chargedBytes + creditBytes, _paidBytes + ((nowMs - _paidAtMs) / 1000.0 * bytesPerSecond));
        _paidAtMs = nowMs;
    }
}
