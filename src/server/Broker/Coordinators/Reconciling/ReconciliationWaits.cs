using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Reconciling;

/// <summary>Repeats a step of the reconciliation until it succeeds, or until it is better to serve clients without it.</summary>
/// <param name="isLoading">Whether a coordinator is still reading its log. That time does not count.</param>
internal sealed class ReconciliationWaits(Func<bool> isLoading)
{
    // Elections and appends on a single node take milliseconds, and a tiered log waits five seconds for an unreachable store.
    private const long GiveUpAfterMs = 15_000;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(100);

    // Not the node's clock, which a test may hold still until the node has started.
    private static TimeProvider Time => Workers.Time;

    /// <returns>False if it has given up.</returns>
    public async Task<bool> UntilAsync(Func<Task<bool>> attempt, CancellationToken token)
    {
        RetryPause pause = new(FirstPause, LongestPause);
        long sinceMs = Time.MonotonicMs();
        while (true)
        {
            token.ThrowIfCancellationRequested();
            if (await attempt().WithoutHostPool()) return true;
            if (isLoading()) sinceMs = Time.MonotonicMs();
            if (Time.MonotonicMs() - sinceMs >= GiveUpAfterMs) return false;
            await Task.Delay(pause.Next(), Time, token).OnWorker().WithoutHostPool();
        }
    }
}
