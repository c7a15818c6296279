using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>
/// One kind of background work for one partition: when it is due, and how its last run ended. It has no timer, because a broker has
/// thousands of them: the rounds of <see cref="TieredStorage"/> start those that are due. A failed run is retried with a growing pause.
/// </summary>
internal sealed class TieringTask(TieringContext context, string name, TopicPartition partition, Func<CancellationToken, Task> run)
{
    private readonly RetryPause _pause = new(TimeSpan.FromMilliseconds(100), IntervalOf(context));

    private CancellationTokenSource? _cancellation;
    private long _dueMs;
    private int _isRequested = 1;

    /// <summary>The current or last run. It never fails.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    public string? LastError { get; private set; }

    /// <summary>Makes the work due at once. Any thread may call it.</summary>
    public void Request() => Volatile.Write(ref _isRequested, 1);

    public void Cancel() => _cancellation?.Cancel();

    public void StartIfDue()
    {
        if (!Running.IsCompleted || (Interlocked.Exchange(ref _isRequested, 0) == 0 && context.MonotonicMs < _dueMs)) return;
        _cancellation = new CancellationTokenSource();
        Running = RunAsync(_cancellation.Token);
        Running.StopNodeOnFailure();
    }

    private async Task RunAsync(CancellationToken cancellation)
    {
        Task work = run(cancellation);
        await work.SuppressThrowing();
        Exception? cause = work.Exception?.InnerException;
        if (cause is not null) context.Failed(name, partition, cause);
        else if (work.IsCompletedSuccessfully) context.Succeeded(name, partition);

        // The replica is gone or has another role, so no later run may end this failure.
        if (cancellation.IsCancellationRequested) context.Failing.Forget(name, $"{partition}");
        LastError = cause is OperationCanceledException or Metadata.MetadataUnavailableException { IsBrief: true } ? null : cause?.Message;
        if (work.IsCompletedSuccessfully) _pause.Reset();
        _dueMs = context.MonotonicMs + (long)(work.IsCompletedSuccessfully ? IntervalOf(context) : _pause.Next()).TotalMilliseconds;
    }

    private static TimeSpan IntervalOf(TieringContext context) =>
        TimeSpan.FromMilliseconds(Math.Min(context.Options.IntervalMs, int.MaxValue));
}
