using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>
/// Holds all rounds together to log.cleaner.threads and log.cleaner.io.max.bytes.per.second, and cancels them when the broker stops.
/// </summary>
internal sealed class CleanerPace(TimeProvider time, CancellationToken stopping)
{
    // A small batch is paid for sooner than a thread can sleep, so the threads may be this far ahead.
    private const long AheadMs = 100;

    // Nothing signals that a disk has stalled.
    private const int StallCheckMs = 200;

    private readonly BytePace _pace = new();

    // The rounds that work, and after them those that wait for their turn.
    private readonly List<LogCompactor> _turns = [];
    private double _bytesPerSecondMax = double.MaxValue;

    /// <summary>A new value acts within a second.</summary>
    public double BytesPerSecondMax
    {
        get => Volatile.Read(ref _bytesPerSecondMax);
        set => Volatile.Write(ref _bytesPerSecondMax, value);
    }

    /// <summary>How many rounds may work at once. Those that wait for a sync or a stalled disk do not count.</summary>
    public int Threads { get; set; } = 1;

    private long NowMs => time.MonotonicMs();

    public void AwaitTurn(LogCompactor round)
    {
        lock (_turns)
        {
            _turns.Add(round);
            while (_turns.TakeWhile(other => other != round).Count(static other => !other.IsDiskStalled) >= Threads)
            {
                Monitor.Wait(_turns, StallCheckMs);
            }
        }
    }

    public void EndTurn(LogCompactor round)
    {
        lock (_turns)
        {
            if (_turns.Remove(round)) Monitor.PulseAll(_turns);
        }
    }

    /// <summary>Counts bytes, and waits when they came too fast.</summary>
    /// <exception cref="OperationCanceledException">The broker stops.</exception>
    public void Throttle(int bytes)
    {
        stopping.ThrowIfCancellationRequested();
        if (BytesPerSecondMax >= long.MaxValue) return;
        double position = _pace.Charge(bytes, BytesPerSecondMax, NowMs);
        while (_pace.WaitMs(BytesPerSecondMax, NowMs, position) is > AheadMs and var waitMs)
        {
            if (stopping.WaitHandle.WaitOne((int)Math.Min(waitMs, int.MaxValue))) throw new OperationCanceledException(stopping);
        }
    }
}
