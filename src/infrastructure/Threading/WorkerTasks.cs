namespace KafkaCompatBroker.Threading;

/// <summary>The calls on tasks for which .NET would use its thread pool, with <see cref="Workers"/> in its place.</summary>
public static class WorkerTasks
{
    /// <summary>A task with the same outcome, whose awaiter needs no thread of a host's pool.</summary>
    public static Task OnWorker(this Task task)
    {
        if (Workers.UsesRuntimePool || task.IsCompleted) return task;
        TaskCompletionSource relay = new();
        task.Then(() => relay.SetFromTask(task));
        return relay.Task.Observed();
    }

    /// <inheritdoc cref="OnWorker(Task)"/>
    public static Task<T> OnWorker<T>(this Task<T> task)
    {
        if (Workers.UsesRuntimePool || task.IsCompleted) return task;
        TaskCompletionSource<T> relay = new();
        task.Then(() => relay.SetFromTask(task));
        return relay.Task.Observed();
    }

    /// <summary>Runs work on a worker when the task has ended, in whatever way. If the work throws, the node stops.</summary>
    public static void Then(this Task task, Action work) => _ = task.ContinueWith(
        RunSupervised, work, CancellationToken.None, TaskContinuationOptions.HideScheduler, Workers.Scheduler);

    /// <summary>As <see cref="Then"/>, but on the thread that ends the task.</summary>
    public static void ThenInline(this Task task, Action work) => _ = task.ContinueWith(
        RunSupervised, work, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    /// <summary>
    /// For a task whose caller may stop waiting for it. If it then fails, .NET does not raise the process's UnobservedTaskException.
    /// </summary>
    public static TTask Observed<TTask>(this TTask task)
        where TTask : Task
    {
        if (Workers.UsesRuntimePool) return task;
        const TaskContinuationOptions Options = TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.HideScheduler;
        _ = task.ContinueWith(static failed => failed.Exception, CancellationToken.None, Options, Workers.Scheduler);
        return task;
    }

    /// <summary>Cancels, and runs the callbacks on a worker.</summary>
    public static Task CancelOnWorkerAsync(this CancellationTokenSource source) =>
        Workers.UsesRuntimePool ? source.CancelAsync() : Workers.Run(source.Cancel);

    public static Task EnterAsync(this SemaphoreSlim semaphore, CancellationToken token = default) =>
        semaphore.EnterAsync(Timeout.InfiniteTimeSpan, token);

    /// <summary>Returns false after the timeout.</summary>
    public static Task<bool> EnterAsync(this SemaphoreSlim semaphore, TimeSpan timeout, CancellationToken token) =>
        Workers.UsesRuntimePool ? semaphore.WaitAsync(timeout, token) : EnterOnWorkerAsync(semaphore, timeout, token);

    private static void RunSupervised(Task ended, object? work) => Supervisor.Current.Run((Action)work!);

    private static async Task<bool> EnterOnWorkerAsync(SemaphoreSlim semaphore, TimeSpan timeout, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();

        // With a token or a timeout, the semaphore would wait on .NET's pool.
        Task entering = semaphore.WaitAsync(CancellationToken.None);
        Task waiting = entering.OnWorker().WaitAsync(timeout, Workers.Time, token);
        await waiting.SuppressThrowing();
        if (waiting.IsCompletedSuccessfully) return true;
        entering.Then(() => semaphore.Release());
        token.ThrowIfCancellationRequested();
        return false;
    }
}
