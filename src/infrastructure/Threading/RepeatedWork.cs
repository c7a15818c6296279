namespace KafkaCompatBroker.Threading;

/// <summary>Repeats asynchronous work for as long as it is needed. Rounds never overlap, and otherwise there is no timer.</summary>
/// <param name="isNeeded">Asked before each round, under a lock. Call <see cref="Start"/> after it has become true.</param>
/// <param name="roundAsync">Does one round and returns the pause before the next. See <see cref="Retries"/> if it throws.</param>
public sealed class RepeatedWork(Func<bool> isNeeded, Func<CancellationToken, Task<TimeSpan>> roundAsync, TimeProvider time)
{
    // A timer does not take much longer times.
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(int.MaxValue);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();

    // Completes when the current pause ends, or during a round the next one.
    private TaskCompletionSource _pauseEnd = new();
    private Task? _running;
    private bool _isHurried;
    private bool _isStopped;

    /// <summary>Starts work in place of a worker. A simulation, which has one thread, makes it a later event.</summary>
    public Func<Func<Task>, Task>? Run { get; init; }

    /// <summary>
    /// PauseAfter takes the exception of a round, and Work is reset when a round succeeds or none is needed. Without them, the node stops.
    /// </summary>
    public (RetriedWork Work, Func<Exception, TimeSpan> PauseAfter)? Retries { get; init; }

    /// <summary>Work that is always needed and may block. Repeated failures back off, and are reported once a minute.</summary>
    public static RepeatedWork Every(
        RetriedWork retries, TimeSpan interval, Action round, Action<Exception> report, TimeProvider time,
        Func<Func<Task>, Task>? run = null)
    {
        return new(static () => true, RoundAsync, time) { Retries = (retries, BackOff), Run = run };

        Task<TimeSpan> RoundAsync(CancellationToken _)
        {
            round();
            return Task.FromResult(interval);
        }

        TimeSpan BackOff(Exception cause) => retries.Failed(cause, interval, report);
    }

    /// <summary>Begins the rounds after a pause, unless they are running.</summary>
    public void Start(TimeSpan firstPause = default)
    {
        lock (_lock)
        {
            if (_isStopped || _running is not null) return;
            _running = RunApart(() => RepeatAsync(firstPause, _stopping.Token));
            _running.StopNodeOnFailure();
        }
    }

    /// <summary>Ends the current pause, or the one after the current round.</summary>
    public void Hurry()
    {
        lock (_lock)
        {
            if (_isHurried) return;
            _isHurried = true;
            TaskCompletionSource pauseEnd = _pauseEnd;
            _ = RunApart(() => Task.FromResult(pauseEnd.TrySetResult()));
        }
    }

    /// <summary>No round starts after this call. The task completes when the current one has ended, which is cancelled.</summary>
    public async Task StopAsync()
    {
        Task running;
        lock (_lock)
        {
            _isStopped = true;
            running = _running ?? Task.CompletedTask;
        }

        await _stopping.CancelOnWorkerAsync().WithoutHostPool();
        await running.SuppressThrowing();
    }

    /// <summary>As <see cref="StopAsync"/>, without waiting for the current round.</summary>
    public void Stop() => StopAsync().IgnoreFailure();

    private Task RunApart(Func<Task> work) => Run?.Invoke(work) ?? Workers.Run(work);

    private async Task RepeatAsync(TimeSpan pause, CancellationToken token)
    {
        while (true)
        {
            await PauseAsync(pause < PauseMax ? pause : PauseMax, token).WithoutHostPool();
            if (!BeginRound()) return;
            try
            {
                FaultPoints.Pass(Retries is null ? "round" : "round of retried work");
                pause = await roundAsync(token).WithoutHostPool();
                Retries?.Work.Reset();
            }
            catch (Exception cause) when (Retries is { } retries)
            {
                pause = retries.PauseAfter(cause);
            }
        }
    }

    // A wait with a timeout would end every pause with an exception and its stack trace.
    private async Task PauseAsync(TimeSpan pause, CancellationToken token)
    {
        TaskCompletionSource end = _pauseEnd;
        if (pause == TimeSpan.Zero || end.Task.IsCompleted) return;
        using ITimer timer = time.CreateTimer(_ => end.TrySetResult(), null, pause, Timeout.InfiniteTimeSpan);
        await end.Task.WaitAsync(token).SuppressThrowing();
    }

    private bool BeginRound()
    {
        lock (_lock)
        {
            (_isHurried, _pauseEnd) = (false, new());
            if (!_isStopped && isNeeded()) return true;
            Retries?.Work.Reset();
            _running = null;
            return false;
        }
    }
}
