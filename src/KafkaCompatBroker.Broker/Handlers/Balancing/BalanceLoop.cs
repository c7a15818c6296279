using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>
/// Repeats a task while the balancer is in use. Otherwise there is no timer: a change of the settings or notes starts it.
/// </summary>
/// <param name="cluster">The newest image.</param>
/// <param name="runAsync">One round; returns the pause before the next.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs rounds that fail.</param>
internal sealed class BalanceLoop(ClusterView cluster, Func<CancellationToken, Task<TimeSpan>> runAsync, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopping = new();
    private Completion _changed = new();
    private Task? _running;
    private bool _isInUse;

    public void Start() => cluster.Publisher.Follow(Update, (_, after, changes) =>
    {
        if (changes.ChangedConfigs.Contains(OwnNotes.Resource) || changes.ChangedConfigs.Contains(ConfigResource.AllBrokers)) Update(after);
    });

    public async Task StopAsync()
    {
        await _stopping.CancelOnWorkerAsync().WithoutHostPool();
        Task running;
        lock (_gate) running = _running ?? Task.CompletedTask;
        await running.SuppressThrowing();
    }

    private void Update(MetadataImage image)
    {
        lock (_gate)
        {
            _isInUse = BalanceView.IsInUse(image, cluster.Configs);
            _changed.TrySetResult();
            if (_isInUse && !_stopping.IsCancellationRequested) _running ??= Workers.Run(() => RepeatAsync(_stopping.Token));
        }
    }

    private async Task RepeatAsync(CancellationToken token)
    {
        while (NextChange() is { } change)
        {
            TimeSpan pause = FailurePause;
            try
            {
                pause = await runAsync(token).WaitAsync(token).WithoutHostPool();
            }
            catch (Exception cause) when (cause is not (OperationCanceledException or OutOfMemoryException))
            {
                // A change of the active controller is expected; the next round finds the new one.
                if (cause is not (NotLeaderException or TimeoutException)) BalancerLog.RoundFailed(logger, cause);
            }

            await change.WaitAsync(pause, time, token).SuppressThrowing();
        }
    }

    private Task? NextChange()
    {
        lock (_gate)
        {
            if (!_isInUse || _stopping.IsCancellationRequested) return _running = null;
            if (_changed.Task.IsCompleted) _changed = new();
            return _changed.Task;
        }
    }
}
