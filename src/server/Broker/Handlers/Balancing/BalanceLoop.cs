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
internal sealed class BalanceLoop
{
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(2);

    private readonly ClusterView _cluster;
    private readonly RepeatedWork _rounds;
    private volatile bool _isInUse;

    /// <param name="cluster">The newest image.</param>
    /// <param name="runAsync">One round; returns the pause before the next.</param>
    /// <param name="logger">Logs rounds that fail.</param>
    public BalanceLoop(ClusterView cluster, Func<CancellationToken, Task<TimeSpan>> runAsync, TimeProvider time, ILogger logger)
    {
        _cluster = cluster;
        RetriedWork retries = new("balancer");
        _rounds = new(() => _isInUse, token => runAsync(token).WaitAsync(token), time) { Retries = (retries, Report) };

        TimeSpan Report(Exception cause)
        {
            // A change of the active controller is expected; the next round finds the new one.
            if (cause is NotLeaderException or TimeoutException or OperationCanceledException) return FailurePause;
            return retries.Failed(cause, FailurePause, failure => BalancerLog.RoundFailed(logger, failure));
        }
    }

    public void Start() => _cluster.Publisher.Subscribe(Update, (_, after, changes) =>
    {
        if (changes.ChangedConfigs.Contains(OwnNotes.Resource) || changes.ChangedConfigs.Contains(ConfigResource.AllBrokers)) Update(after);
    });

    public Task StopAsync() => _rounds.StopAsync();

    private void Update(MetadataImage image)
    {
        _isInUse = BalanceView.IsInUse(image, _cluster.Configs);
        _rounds.Hurry();
        if (_isInUse) _rounds.Start();
    }
}
