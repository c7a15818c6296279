using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Threading;

/// <summary>Runs work in the background: on .NET's thread pool in the executable, and on a <see cref="WorkerPool"/> in a host.</summary>
public static class Workers
{
    // Continuations run on the completing thread only while no other scheduler than .NET's is visible.
    private const TaskCreationOptions Options = TaskCreationOptions.DenyChildAttach | TaskCreationOptions.HideScheduler;

    private static readonly WorkerPool? Pool =
        AppContext.TryGetSwitch("KafkaCompatBroker.UsesRuntimeThreadPool", out bool isSet) && isSet ? null : new();

    /// <summary>Whether .NET's thread pool belongs to the broker.</summary>
    public static bool UsesRuntimePool => Pool is null;

    public static TaskScheduler Scheduler => Pool ?? TaskScheduler.Default;

    /// <summary>The system's clock, with timers that fire on a worker. .NET's timers wake their thread several times for each.</summary>
    public static TimeProvider Time { get; } = new WorkerTime();

    /// <summary>Whether the calling thread is a worker.</summary>
    public static bool IsCurrent => Pool is null ? Thread.CurrentThread.IsThreadPoolThread : WorkerPool.IsCurrent;

    /// <inheritdoc cref="WorkerPool.Context"/>
    internal static ExecutionContext? HostContext => Pool?.Context;

    /// <summary>Queues work without the caller's execution context. If it throws, the node stops.</summary>
    public static void Queue(IThreadPoolWorkItem work)
    {
        if (Pool is null) ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
        else Pool.Queue(work.Execute);
    }

    /// <inheritdoc cref="Queue(IThreadPoolWorkItem)"/>
    public static void Queue<TState>(Action<TState> work, TState state)
    {
        if (Pool is null) ThreadPool.UnsafeQueueUserWorkItem(work, state, preferLocal: false);
        else Pool.Queue(Bind(work, state));

        static Action Bind(Action<TState> work, TState state) => () => work(state);
    }

    public static Task Run(Action work, CancellationToken token = default) =>
        Pool is null ? Task.Run(work, token) : Task.Factory.StartNew(work, token, Options, Pool).Observed();

    public static Task<T> Run<T>(Func<T> work, CancellationToken token = default) =>
        Pool is null ? Task.Run(work, token) : Task.Factory.StartNew(work, token, Options, Pool).Observed();

    public static Task Run(Func<Task> work, CancellationToken token = default) =>
        Pool is null ? Task.Run(work, token) : Task.Factory.StartNew(work, token, Options, Pool).Unwrap().Observed();

    public static Task<T> Run<T>(Func<Task<T>> work, CancellationToken token = default) =>
        Pool is null ? Task.Run(work, token) : Task.Factory.StartNew(work, token, Options, Pool).Unwrap().Observed();

    /// <summary>Awaiting the result leaves the calling thread, and continues on a worker.</summary>
    public static WorkerSwitch Switch() => default;

    /// <summary>
    /// For a call from a host. It begins on the calling thread, but without the host's culture and contexts, and the host continues on
    /// its own pool.
    /// </summary>
    public static Task<T> CallFromHost<T>(Func<Task<T>> call)
    {
        TaskCompletionSource<T> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        SynchronizationContext? ofHost = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            if (Pool is null) Begin(null);
            else ExecutionContext.Run(Pool.Context, Begin, null);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(ofHost);
        }

        return result.Task;

        void Begin(object? state)
        {
            Task<T> running = call();
            if (running.IsCompleted) result.SetFromTask(running);
            else running.Then(() => result.SetFromTask(running));
        }
    }

    /// <inheritdoc cref="CallFromHost{T}"/>
    public static Task CallFromHost(Func<Task> call)
    {
        return CallFromHost(() => AwaitAsync(call()));

        static async Task<bool> AwaitAsync(Task running)
        {
            await running.WithoutHostPool();
            return true;
        }
    }

    /// <summary>Starts a thread without the caller's execution context.</summary>
    public static void StartDetached(this Thread thread)
    {
        if (Pool is null) thread.UnsafeStart();
        else Pool.Start(thread);
    }

    /// <summary>As <see cref="StartDetached"/>; false if the system has no thread to give.</summary>
    public static bool TryStartDetached(this Thread thread)
    {
        try
        {
            thread.StartDetached();
            return true;
        }
        catch (Exception cause) when (cause is OutOfMemoryException or ThreadStartException)
        {
            return false;
        }
    }

    /// <summary>Starts a thread that all nodes of a process share. Its work must be able to begin again at any allocation.</summary>
    internal static void StartShared(string name, Action work) =>
        Supervisor.None.NewThread(name, () => RetryWithoutMemory(static work => work(), work)).StartDetached();

    /// <summary>The heap of a host may be full for reasons of its own, which must not end it. The executable exits instead.</summary>
    internal static void RetryWithoutMemory<T>(Action<T> work, T argument)
    {
        while (true)
        {
            try
            {
                work(argument);
                return;
            }
            catch (OutOfMemoryException) when (Pool is not null)
            {
                Thread.Sleep(100);
            }
        }
    }
}

/// <summary>The awaitable of <see cref="Workers.Switch"/>.</summary>
/// <param name="staysOnThread">For simulations, which have one thread.</param>
public readonly struct WorkerSwitch(bool staysOnThread) : INotifyCompletion
{
    public bool IsCompleted => staysOnThread;

    public WorkerSwitch GetAwaiter() => this;

    public void OnCompleted(Action continuation) => Workers.Queue(static work => work(), continuation);

    public void GetResult()
    {
    }
}
