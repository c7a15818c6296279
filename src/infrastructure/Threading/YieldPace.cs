namespace KafkaCompatBroker.Threading;

/// <summary>
/// Limits the time that a thread spends in yields to one half. Another thread that never waits keeps the processor for a whole time slice
/// after each yield, and without the limit it would starve the one that yields.
/// </summary>
public sealed class YieldPace(int pieceBytes)
{
    private const double ShareMax = 0.5;

    // A few requests in a row do not count as such a thread.
    private static readonly TimeSpan Allowance = TimeSpan.FromMilliseconds(1);

    private long _bytes;
    private TimeSpan _withinShareAt;

    public bool CompletesPiece(int bytes)
    {
        if ((_bytes += bytes) < pieceBytes) return false;
        _bytes = 0;
        return true;
    }

    public bool MayYield(TimeSpan now) => now + Allowance >= _withinShareAt;

    public void NoteYield(TimeSpan began, TimeSpan ended) =>
        _withinShareAt = (began > _withinShareAt ? began : _withinShareAt) + ((ended - began) / ShareMax);
}
