using KafkaCompatBroker.ObjectStorage.Segments;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tiering;

/// <summary>The dependencies that all parts of tiered storage share.</summary>
public sealed record TieringContext(ITieringHost Host, IRemoteSegmentStore Store, TieringOptions Options, TimeProvider Time, ILogger Logger)
{
    public TieringCounts Counts { get; } = new();

    internal FailureReports Failures { get; } = new(Logger);

    internal long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    internal long MonotonicMs => (long)Time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Calls the store, and gives up after <see cref="TieringOptions.StoreTimeout"/> even if the call does not end.</summary>
    /// <exception cref="TimeoutException">The store did not respond.</exception>
    internal Task<T> CallStoreAsync<T>(Func<CancellationTokenSource, Task<T>> call, CancellationToken cancellation) =>
        CallStoreAsync(call, Options.StoreTimeout, cancellation);

    /// <summary>The same with another timeout.</summary>
    internal async Task<T> CallStoreAsync<T>(Func<CancellationTokenSource, Task<T>> call, TimeSpan timeout, CancellationToken cancellation)
    {
        using CancellationTokenSource deadline = new(timeout, Time);
        using CancellationTokenRegistration linked = cancellation.UnsafeRegister(_ => deadline.Cancel(), null);
        try
        {
            return await call(deadline).WaitAsync(deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"{Store.Location} did not respond within {timeout.TotalSeconds} s.");
        }
    }

    /// <summary>The same for a call without a result.</summary>
    internal Task CallStoreAsync(Func<CancellationTokenSource, Task> call, CancellationToken cancellation) => CallStoreAsync(
        async deadline =>
        {
            await call(deadline).ConfigureAwait(false);
            return true;
        },
        cancellation);

    // Unlike Task.Delay, it continues on the thread that cancels.
    internal async Task DelayAsync(long delayMs, CancellationToken cancellation)
    {
        if (delayMs <= 0) return;
        TaskCompletionSource elapsed = new();
        using ITimer timer = Time.CreateTimer(_ => elapsed.SetResult(), null, TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
        await elapsed.Task.WaitAsync(cancellation).ConfigureAwait(false);
    }
}
