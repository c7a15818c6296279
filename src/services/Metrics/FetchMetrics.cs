using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Broker.Timing;

namespace KafkaCompatBroker.Metrics;

/// <summary>The fetches that this broker serves, its replica fetchers, and delayed requests.</summary>
internal sealed class FetchMetrics(FetchSessions sessions, TimerQueue timers, ReplicaFetchers fetchers, TimeProvider time)
    : IMetricsSource
{
    private static readonly BeanType Sessions = new("kafka.server", "FetchSessionCache");
    private static readonly BeanType Waiting = new("kafka.server", "DelayedOperationPurgatory");
    private static readonly BeanType Fetchers = new("kafka.server", "ReplicaFetcherManager");
    private static readonly (string, string) OfReplicas = ("clientId", "Replica");

    private static readonly MetricRow<WatchedFollower>[] OfFollowers =
    [
        new(new BeanType("kafka.server", "FetcherLagMetrics").Gauge("ConsumerLag", "Committed records that a follower lacks, if any."),
            static replica => replica.Follower.Lag),
    ];

    private readonly RecentRates _rates = new(time);

    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        (long partitions, long evicted) = sessions.Measure();
        writer.Add(Sessions.Gauge("NumIncrementalFetchSessions", "Open fetch sessions."), sessions.Count);
        writer.Add(Sessions.Gauge("NumIncrementalFetchPartitionsCached", "Partitions of all fetch sessions."), partitions);
        writer.Add(Sessions.Meter("IncrementalFetchSessionEvictionsPerSec", "Fetch sessions that were evicted."), evicted);
        Metric waiting = Waiting.Gauge("PurgatorySize", "Requests that wait for records or for replicas.");
        writer.Add(waiting, timers.CountOf<FetchOperation>(), ("delayedOperation", "Fetch"));
        writer.Add(waiting, timers.CountOf<WaitingProduce>(), ("delayedOperation", "Produce"));
        writer.Add(waiting, timers.CountOf<WaitingDeletion>(), ("delayedOperation", "DeleteRecords"));

        List<WatchedFollower> behind = [];
        Dictionary<ReplicaFetcher, double> rates = [];
        foreach ((LocalFollower follower, ReplicaFetcher lane) in fetchers.Followed())
        {
            if (follower.Lag > 0) behind.Add(new(follower));
            if (!rates.ContainsKey(lane)) rates[lane] = _rates.PerSecond($"{follower.LeaderId} {lane.GetHashCode()}", lane.FetchCount);
        }

        writer.Add(
            Fetchers.Gauge("MaxLag", "Largest lag of a follower on this broker, in committed records."),
            behind.Count > 0 ? behind.Max(static replica => replica.Follower.Lag) : 0, OfReplicas);
        writer.Add(
            Fetchers.Gauge("MinFetchRate", "Fetches per second of the slowest fetcher."), rates.Values.DefaultIfEmpty().Min(), OfReplicas);
        writer.Add(
            OfFollowers,
            [.. behind.Where(replica => writer.Config.Topics.Admits(replica.Follower.Topic))
                .OrderBy(static replica => replica.Follower.Topic, StringComparer.Ordinal)]);
        return ValueTask.CompletedTask;
    }

    private sealed record WatchedFollower(LocalFollower Follower) : IMetricSubject<WatchedFollower>
    {
        public void Label(MetricsWriter writer, bool isFolded) => writer.LabelPartition(Follower.Topic, Follower.Id.Partition, isFolded);

        public bool FoldsWith(WatchedFollower other) => other.Follower.Topic == Follower.Topic;
    }
}
