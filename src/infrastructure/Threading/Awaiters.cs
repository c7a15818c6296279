using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// In place of <c>ConfigureAwait(false)</c>, which continues on .NET's pool if a task completes just while it is being awaited, or has
/// several awaiters. These continue on the completing thread or on a worker, and take no context from the caller either.
/// </summary>
public static class Awaiters
{
    // In a host the awaiter captures a context, but only the one that Continuations sets for it.
    private static readonly bool Captures = !Workers.UsesRuntimePool;

    private static readonly ConfigureAwaitOptions Suppressing =
        ConfigureAwaitOptions.SuppressThrowing | (Captures ? ConfigureAwaitOptions.ContinueOnCapturedContext : ConfigureAwaitOptions.None);

    public static NodeTaskAwaiter WithoutHostPool(this Task task) => new(task.ConfigureAwait(Captures).GetAwaiter());

    public static NodeTaskAwaiter<T> WithoutHostPool<T>(this Task<T> task) => new(task.ConfigureAwait(Captures).GetAwaiter());

    public static NodeValueTaskAwaiter WithoutHostPool(this ValueTask task) => new(task.ConfigureAwait(Captures).GetAwaiter());

    public static NodeValueTaskAwaiter<T> WithoutHostPool<T>(this ValueTask<T> task) => new(task.ConfigureAwait(Captures).GetAwaiter());

    /// <summary>In place of AsTask, which uses .NET's pool as ConfigureAwait does.</summary>
    public static async Task ToTask(this ValueTask task) => await task.WithoutHostPool();

    /// <inheritdoc cref="ToTask(ValueTask)"/>
    public static async Task<T> ToTask<T>(this ValueTask<T> task) => await task.WithoutHostPool();

    /// <summary>Like WithoutHostPool, and the task's failure or cancellation is not thrown.</summary>
    public static NodeTaskAwaiter SuppressThrowing(this Task task) => new(task.ConfigureAwait(Suppressing).GetAwaiter());
}

/// <summary>See <see cref="Awaiters"/>.</summary>
public readonly struct NodeTaskAwaiter(ConfiguredTaskAwaitable.ConfiguredTaskAwaiter awaiter) : ICriticalNotifyCompletion
{
    public bool IsCompleted => awaiter.IsCompleted;

    public NodeTaskAwaiter GetAwaiter() => this;

    public void GetResult() => awaiter.GetResult();

    public void OnCompleted(Action continuation) => throw new NotSupportedException("Only await may use it.");

    public void UnsafeOnCompleted(Action continuation) => Continuations.Register(awaiter, continuation, isAlwaysInline: false);
}

/// <summary>See <see cref="Awaiters"/>.</summary>
public readonly struct NodeTaskAwaiter<T>(ConfiguredTaskAwaitable<T>.ConfiguredTaskAwaiter awaiter) : ICriticalNotifyCompletion
{
    public bool IsCompleted => awaiter.IsCompleted;

    public NodeTaskAwaiter<T> GetAwaiter() => this;

    public T GetResult() => awaiter.GetResult();

    public void OnCompleted(Action continuation) => throw new NotSupportedException("Only await may use it.");

    public void UnsafeOnCompleted(Action continuation) => Continuations.Register(awaiter, continuation, isAlwaysInline: false);
}

/// <summary>See <see cref="Awaiters"/>.</summary>
public readonly struct NodeValueTaskAwaiter(ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter awaiter)
    : ICriticalNotifyCompletion
{
    public bool IsCompleted => awaiter.IsCompleted;

    public NodeValueTaskAwaiter GetAwaiter() => this;

    public void GetResult() => awaiter.GetResult();

    public void OnCompleted(Action continuation) => throw new NotSupportedException("Only await may use it.");

    public void UnsafeOnCompleted(Action continuation) => Continuations.Register(awaiter, continuation, isAlwaysInline: true);
}

/// <summary>See <see cref="Awaiters"/>.</summary>
public readonly struct NodeValueTaskAwaiter<T>(ConfiguredValueTaskAwaitable<T>.ConfiguredValueTaskAwaiter awaiter)
    : ICriticalNotifyCompletion
{
    public bool IsCompleted => awaiter.IsCompleted;

    public NodeValueTaskAwaiter<T> GetAwaiter() => this;

    public T GetResult() => awaiter.GetResult();

    public void OnCompleted(Action continuation) => throw new NotSupportedException("Only await may use it.");

    public void UnsafeOnCompleted(Action continuation) => Continuations.Register(awaiter, continuation, isAlwaysInline: true);
}
