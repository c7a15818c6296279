using System.Diagnostics;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.LocalClients;

/// <summary>A request within this process failed in a way that a later attempt may not, for example during a leader election.</summary>
internal sealed class RetriableException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>Repeats an attempt until it succeeds. Attempts are calls within this process, so they can be frequent.</summary>
internal static class Polling
{
    private const int IntervalMsMax = 16;
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <param name="activity">Completes the sentence "Timed out after 30 s ...".</param>
    /// <param name="attempt">Returns null on success, and otherwise describes the current state.</param>
    /// <param name="timeout">Null for the default.</param>
    /// <param name="token">Cancels the wait.</param>
    /// <exception cref="TimeoutException">An attempt that began after the timeout has failed too.</exception>
    public static async Task UntilAsync(string activity, Func<Task<string?>> attempt, TimeSpan? timeout, CancellationToken token)
    {
        TimeSpan limit = timeout == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : timeout ?? DefaultTimeout;
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, TimeSpan.Zero, nameof(timeout));
        long started = Stopwatch.GetTimestamp();
        RetryPause pause = new(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(IntervalMsMax));
        while (true)
        {
            token.ThrowIfCancellationRequested();
            bool isLast = Stopwatch.GetElapsedTime(started) >= limit;
            if (await TryAsync(attempt).WaitAsync(token).WithoutHostPool() is not { } state) return;
            if (isLast) throw new TimeoutException($"Timed out after {limit.TotalSeconds} s {activity}. {state}");
            await Task.Delay(pause.Next(), Workers.Time, token).OnWorker().WithoutHostPool();
        }
    }

    /// <summary>Retries an operation while it throws <see cref="RetriableException"/>.</summary>
    public static Task RetryAsync(string activity, Func<Task> operation, CancellationToken token) => UntilAsync(
        activity,
        async () =>
        {
            await operation().WithoutHostPool();
            return null;
        },
        timeout: null, token);

    private static async Task<string?> TryAsync(Func<Task<string?>> attempt)
    {
        try
        {
            return await attempt().WithoutHostPool();
        }
        catch (RetriableException cause)
        {
            return cause.Message;
        }
    }
}
