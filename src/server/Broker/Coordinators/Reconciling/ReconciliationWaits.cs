using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Reconciling;

/// <summary>Repeats a step of the reconciliation until it succeeds, or until it is better to serve clients without it.</summary>
/// <param name="isLoading">Whether a coordinator is still reading its log. That time does not count.</param>
/// <param name="isFull">Whether all log directories refuse the records of producers.</param>
internal sealed class ReconciliationWaits(Func<bool> isLoading, Func<bool> isFull)
{
    // Elections and appends on a single node take milliseconds, and a tiered log waits five seconds for an unreachable store.
    private const long GiveUpAfterMs = 15_000;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(100);

    private readonly Completion _needsSpace = new();

    /// <summary>Completes when a write goes on waiting for disk space. Clients must then be served, because they may free it.</summary>
    public Task NeedsSpace => _needsSpace.Task;

    // Not the node's clock, which a test may hold still until the node has started.
    private static TimeProvider Time => Workers.Time;

    /// <returns>False if it has given up.</returns>
    public Task<bool> UntilAsync(Func<Task<bool>> attempt, CancellationToken token) => RepeatAsync(attempt, waitsForSpace: false, token);

    /// <summary>Does not give up while all disks are full.</summary>
    public Task<bool> UntilWrittenAsync(Func<Task<bool>> attempt, CancellationToken token) =>
        RepeatAsync(attempt, waitsForSpace: true, token);

    private async Task<bool> RepeatAsync(Func<Task<bool>> attempt, bool waitsForSpace, CancellationToken token)
    {
        RetryPause pause = new(FirstPause, LongestPause);
        long sinceMs = Time.MonotonicMs();
        while (true)
        {
            token.ThrowIfCancellationRequested();
            if (await attempt().WithoutHostPool()) return true;
            if (isLoading()) sinceMs = Time.MonotonicMs();
            if (Time.MonotonicMs() - sinceMs >= GiveUpAfterMs)
            {
                if (!waitsForSpace || !isFull()) return false;
                _needsSpace.TrySetResult();
                sinceMs = Time.MonotonicMs();
            }

            await Task.Delay(pause.Next(), Time, token).OnWorker().WithoutHostPool();
        }
    }
}
