namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// How fast the free space of a volume shrinks. It looks back an hour, because retention frees space in large steps minutes apart. One
/// writer, any readers.
/// </summary>
internal sealed class FreeSpaceTrend
{
    private const long StepMs = 60_000;
    private const long SpanMs = 60 * StepMs;

    private readonly Queue<(long AtMs, long FreeBytes)> _samples = new();
    private long _sampledMs;
    private volatile Estimate? _estimate;

    public void Add(long wallClockMs, long freeBytes)
    {
        if (wallClockMs < _sampledMs) _samples.Clear();
        while (_samples.Count > 0 && wallClockMs - _samples.Peek().AtMs > SpanMs) _samples.Dequeue();
        if (_samples.Count > 0 && wallClockMs - _sampledMs < StepMs) return;

        _samples.Enqueue((wallClockMs, freeBytes));
        _sampledMs = wallClockMs;
        (long firstMs, long firstFreeBytes) = _samples.Peek();
        _estimate = firstFreeBytes > freeBytes
            ? new Estimate(freeBytes, (double)(firstFreeBytes - freeBytes) / (wallClockMs - firstMs)) : null;
    }

    /// <summary>How long it takes until only so much is free; null when free space does not shrink.</summary>
    public TimeSpan? TimeUntil(long freeBytes) => _estimate is { } estimate
        ? TimeSpan.FromMilliseconds(Math.Clamp((estimate.FreeBytes - freeBytes) / estimate.BytesPerMs, 0, int.MaxValue * 1000.0))
        : null;

    private sealed record Estimate(long FreeBytes, double BytesPerMs);
}
