namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>Keeps a sender at so many records a second.</summary>
/// <param name="perSecond">The pace; negative or 0 for none.</param>
/// <param name="beforeWaiting">Sends what the sender holds back.</param>
internal sealed class Pace(double perSecond, Action beforeWaiting)
{
    private readonly long _start = Environment.TickCount64;

    /// <summary>Waits when the sender is ahead; what it holds back is sent first.</summary>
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
