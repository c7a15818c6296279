namespace KafkaCompatBroker.Coordination.Tiering;

/// <summary>Spaces transfers so that they stay within a rate. Not thread-safe.</summary>
public sealed class BytePace
{
    private double _freeAtMs = double.MinValue;

    /// <summary>How long until the bytes that were charged so far are paid for.</summary>
    public long WaitMs(long nowMs) => (long)Math.Max(0, _freeAtMs - nowMs);

    public void Charge(long bytes, long bytesPerSecond, long nowMs) =>
        _freeAtMs = Math.Max(_freeAtMs, nowMs) + (bytes * 1000.0 / bytesPerSecond);
}
