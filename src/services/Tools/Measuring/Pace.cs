namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>Limits a sender to a number of records per second.</summary>
/// <param name="perSecond">The rate; negative or 0 for no limit.</param>
/// <param name="beforeWaiting">Flushes the sender's buffered records.</param>
internal sealed class Pace(double perSecond, Action beforeWaiting)
{
    private readonly long _start = Environment.TickCount64;

    /// <summary>Waits when the sender is ahead of the rate, after flushing its buffered records.</summary>
    public void Keep(long sent)
    {
        if (perSecond <= 0) return;
        long aheadMs = (long)(sent * 1000 / perSecond) - (Environment.TickCount64 - _start);
        if (aheadMs <= 0) return;
        beforeWaiting();
        aheadMs = (long)(sent * 1000 / perSecond) - (Environment.TickCount64 - _start);
        if (aheadMs > 0) Thread.Sleep((int)Math.Min(aheadMs, int.MaxValue));
    }
}
