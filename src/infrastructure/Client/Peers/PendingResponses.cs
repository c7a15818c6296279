using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>
/// The requests of one <see cref="NodeConnection"/> that wait for their responses, by correlation id. One timer serves all their timeouts.
/// It is set again only when it fires or an earlier deadline comes, so a follower's thousands of fetches a second do not touch it.
/// Thread-safe.
/// </summary>
internal sealed class PendingResponses
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, PendingResponse> _pending = [];
    private ITimer? _timer;
    private long _timerDueMs = long.MaxValue;
    private bool _hasEnded;

    public void Add(int correlationId, PendingResponse response)
    {
        lock (_lock)
        {
            _pending[correlationId] = response;
            WakeBy(response.DeadlineMs);
        }
    }

    /// <summary>The request stays pending, so that it can still fail while the rest of its response is received.</summary>
    public PendingResponse? Find(int correlationId)
    {
        lock (_lock) return _pending.GetValueOrDefault(correlationId);
    }

    public void Remove(int correlationId)
    {
        lock (_lock) _pending.Remove(correlationId);
    }

    /// <summary>Fails all requests, because the connection has ended.</summary>
    public void End(Func<Exception> cause)
    {
        PendingResponse[] failed;
        lock (_lock)
        {
            _hasEnded = true;
            _timer?.Dispose();
            failed = [.. _pending.Values];
            _pending.Clear();
        }

        foreach (PendingResponse response in failed) response.Fail(cause());
    }

    // Called under the lock.
    private void WakeBy(long deadlineMs)
    {
        if (deadlineMs >= _timerDueMs || _hasEnded) return;

        _timerDueMs = deadlineMs;
        _timer ??= Supervisor.Current.StartTimer(Workers.Time, FailOverdue, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(TimeSpan.FromMilliseconds(Math.Max(0, deadlineMs - Workers.Time.MonotonicMs())), Timeout.InfiniteTimeSpan);
    }

    private void FailOverdue()
    {
        List<PendingResponse> overdue = [];
        lock (_lock)
        {
            _timerDueMs = long.MaxValue;
            long nowMs = Workers.Time.MonotonicMs();
            foreach (PendingResponse response in _pending.Values)
            {
                if (response.DeadlineMs <= nowMs) overdue.Add(response);
                else WakeBy(response.DeadlineMs);
            }
        }

        foreach (PendingResponse response in overdue) response.Fail(new OperationCanceledException());
    }
}

/// <summary>Completes with the frame of a response.</summary>
/// <param name="frame">The buffer for the response; null to allocate one.</param>
/// <param name="continuesInline">Whether the caller continues on the thread that receives.</param>
internal sealed class PendingResponse(PooledFrame? frame, bool continuesInline) : TaskCompletionSource<ReadOnlyMemory<byte>>(
    continuesInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously)
{
    private Task<ReadOnlyMemory<byte>>? _response;

    public PooledFrame? Frame { get; } = frame;

    /// <summary>When it fails with <see cref="OperationCanceledException"/>, by the monotonic clock.</summary>
    public long DeadlineMs { get; init; } = long.MaxValue;

    public Task<ReadOnlyMemory<byte>> Response => _response ??= continuesInline ? Task.Observed() : Task.OnWorker().Observed();

    // The thread that breaks a connection may hold locks, so the caller never continues on it.
    public void Fail(Exception cause)
    {
        if (continuesInline) Workers.Queue(failure => TrySetException(failure), cause);
        else TrySetException(cause);
    }
}
