namespace KafkaCompatBroker.Threading;

/// <summary>Repeats asynchronous work for as long as it is needed. Rounds never overlap, and otherwise there is no timer.</summary>
/// <param name="isNeeded">Asked before each round, under a lock. Call <see cref="Start"/> after it has become true.</param>
/// <param name="roundAsync">Does one round and returns the pause before the next. It must handle its own failures.</param>
/// <param name="time">The clock.</param>
public sealed class RepeatedWork(Func<bool> isNeeded, Func<CancellationToken, Task<TimeSpan>> roundAsync, TimeProvider time)
{
    // A timer does not take much longer times.
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(int.MaxValue);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource _hurried = new();
    private Task? _running;
    private bool _isHurried;
    private bool _isStopped;

    /// <summary>Starts work on another thread than the caller's. A simulation, which has one thread, makes it a later event.</summary>
    public Func<Func<Task>, Task> Run { get; init; } = static work => Workers.Run(work);

    /// <summary>Begins the rounds after a pause, unless they are running.</summary>
    public void Start(TimeSpan firstPause = default)
    {
        lock (_lock)
        {
            if (!_isStopped) _running ??= Run(() => RepeatAsync(firstPause, _stopping.Token));
        }
    }

    /// <summary>Ends the current pause, or the one after the current round.</summary>
    public void Hurry()
    {
        lock (_lock)
        {
            if (_isHurried) return;
            _isHurried = true;
            TaskCompletionSource hurried = _hurried;
            _ = Run(() => Task.FromResult(hurried.TrySetResult()));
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

    private async Task RepeatAsync(TimeSpan pause, CancellationToken token)
    {
        while (true)
        {
            await _hurried.Task.WaitAsync(pause < PauseMax ? pause : PauseMax, time, token).SuppressThrowing();
            if (!BeginRound()) return;
            pause = await roundAsync(token).WithoutHostPool();
        }
    }

    private bool BeginRound()
    {
        lock (_lock)
        {
            if (_isHurried) (_isHurried, _hurried) = (false, new());
            if (!_isStopped && isNeeded()) return true;
            _running = null;
            return false;
        }
    }
}
