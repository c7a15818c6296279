using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Timing;

/// <summary>
/// A periodic task. It runs on a pool thread, since it may block, and runs never overlap. A failed run is logged and does not stop the
/// task; repeated failures back off.
/// </summary>
internal abstract class PeriodicWork(TimerQueue timers, TimeProvider time, ILogger logger) : TimerEntry
{
    private readonly RetryPause _pause = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1));
    private readonly Lock _lock = new();
    private bool _isStopped;

    /// <summary>Milliseconds from the end of one run to the next; read after every run.</summary>
    protected abstract long IntervalMs { get; }

    public void Start() => timers.Add(this, IntervalMs);

    /// <summary>Waits for a run in progress; none starts afterwards.</summary>
    public void Stop()
    {
        timers.Cancel(this);
        lock (_lock) _isStopped = true;
    }

    protected internal override void OnDue() =>
        Workers.Queue(static work => work.RunAgain(), this);

    protected abstract void Run(long nowMs);

    private void RunAgain()
    {
        lock (_lock)
        {
            if (_isStopped) return;

            timers.Add(this, Math.Max(IntervalMs, TryRun()));
        }
    }

    // Runs once and returns the backoff in milliseconds, 0 after success.
    private long TryRun()
    {
        try
        {
            Run(time.GetUtcNow().ToUnixTimeMilliseconds());
            _pause.Reset();
            return 0;
        }
        catch (Exception cause)
        {
            // Checkpoints, retention and ISR shrinking must continue after any failure of one run.
            BrokerLog.PeriodicWorkFailed(logger, cause, GetType().Name);
            return (long)_pause.Next().TotalMilliseconds;
        }
    }
}
