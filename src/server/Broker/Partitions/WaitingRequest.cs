using System.Threading.Tasks.Sources;
using KafkaCompatBroker.Broker.Timing;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// A request with partitions that wait, like a delayed operation in Kafka. Completes with the last partition or at the deadline, whichever
/// comes first.
/// </summary>
public abstract class WaitingRequest(TimerQueue timers) : TimerEntry, IValueTaskSource
{
    private ManualResetValueTaskSourceCore<bool> _source;

    // The count includes one for WaitAsync, so that early partitions cannot complete the request while later ones are still being added.
    private int _pendingCount = 1;

    /// <summary>Completes when every partition has, or after <paramref name="timeoutMs"/> milliseconds.</summary>
    public ValueTask WaitAsync(int timeoutMs)
    {
        // No timer is needed if no partition is waiting.
        if (Volatile.Read(ref _pendingCount) > 1) timers.AddOfRequest(this, timeoutMs);
        CompletePending();
        return new ValueTask(this, _source.Version);
    }

    public void GetResult(short token) => _source.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _source.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    /// <summary>Counts one more waiting partition.</summary>
    protected void AddPending() => Interlocked.Increment(ref _pendingCount);

    internal void CompletePending()
    {
        if (Interlocked.Decrement(ref _pendingCount) != 0) return;

        timers.Cancel(this);
        _source.SetResult(true);
    }
}
