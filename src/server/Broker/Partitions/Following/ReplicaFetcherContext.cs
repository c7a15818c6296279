using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Following;

/// <summary>The dependencies that all replica fetchers share.</summary>
/// <param name="Limits">The size limits, wait time and backoff of fetches.</param>
/// <param name="Timeout">The request timeout.</param>
/// <param name="BrokerEpoch">Returns the current broker epoch.</param>
internal sealed record ReplicaFetcherContext(
    FollowerLimits Limits, TimeSpan Timeout, Func<long> BrokerEpoch, TimeProvider Time, ILogger Logger)
{
    /// <summary>Called when the connection to a leader has failed.</summary>
    public Action<int, TimeProvider>? LostTouchWith { get; init; }

    public required FetcherMemory Memory { get; init; }

    public FailingWork Failing { get; } = FailingWork.OfNode;

    public long NowMs => Time.MonotonicMs();

    public long WallClockMs => Time.GetUtcNow().ToUnixTimeMilliseconds();
}
