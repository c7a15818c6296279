using KafkaCompatBroker.Broker.Logging;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Timing;

/// <summary>
/// Work that is done again and again: on a pool thread, since it may block, and never twice at a time. A run that fails is told and costs
/// only itself; while runs fail, the pauses grow.
/// </summary>
internal abstract class PeriodicWork(TimerQueue timers, TimeProvider time, ILogger logger) : TimerEntry
{
    private readonly RetryPause _pause = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1));
    private readonly Lock _lock = new();
    private bool _isStopped;

    /// <summary>Milliseconds from the end of one run to the next; asked each time.</summary>
    protected abstract long IntervalMs { get; }

    public void Start() => timers.Add(this, IntervalMs);

    /// <summary>Waits for work that is under way; none begins afterwards.</summary>
    public void Stop()
    {
        timers.Cancel(this);
        lock (_lock)
            _isStopped = true;
    }

    protected internal override void OnDue() =>
        ThreadPool.UnsafeQueueUserWorkItem(static work => work.RunAgain(), this, preferLocal: false);

    protected abstract void Run(long nowMs);

    private void RunAgain()
    {
        lock (_lock)
        {
            if (_isStopped)
                return;

            timers.Add(this, Math.Max(IntervalMs, TryRun()));
        }
    }

    // How long to wait at least, in milliseconds.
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
            // Checkpoints, retention and the look for laggards must outlive whatever one round of them met.
            BrokerLog.PeriodicWorkFailed(logger, cause, GetType().Name);
            return (long)_pause.Next().TotalMilliseconds;
        }
    }
}
