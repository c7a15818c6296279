using KafkaCompatBroker.Tiering;

namespace KafkaCompatBroker.Metrics;

/// <summary>Tiered storage under the names of Apache Kafka's BrokerTopicMetrics: each topic, and without a label the sum of all.</summary>
internal sealed class TieringMetrics(TieredStorage tier) : IMetricsSource
{
    private static readonly BeanType Topics = new("kafka.server", "BrokerTopicMetrics");

    private static readonly MetricRow<TieredTopic>[] Rows =
    [
        Led("RemoteLogSizeBytes", "Remote bytes of the partitions led here.", static led => led.Remote.Bytes),
        Led("RemoteLogMetadataCount", "Remote segments of the partitions led here.", static led => led.Remote.Segments),
        Led("RemoteCopyLagBytes", "Bytes of full segments that are not copied.", static led => led.CopyLag.Bytes),
        Led("RemoteCopyLagSegments", "Full segments that are not copied.", static led => led.CopyLag.Segments),
        Led("RemoteDeleteLagBytes", "Bytes of remote segments that wait for deletion.", static led => led.DeleteLag.Bytes),
        Led("RemoteDeleteLagSegments", "Remote segments that wait for deletion.", static led => led.DeleteLag.Segments),
        new(Topics.Meter("RemoteCopyBytesPerSec", "Bytes copied to the remote store."), static topic => topic[RemoteOperation.Copy].Bytes),
        new(Topics.Meter("RemoteFetchBytesPerSec", "Bytes of remote records read."), static topic => topic[RemoteOperation.Fetch].Bytes),
        .. Requests("RemoteCopy", "Copies of a segment", RemoteOperation.Copy),
        .. Requests("RemoteFetch", "Reads of remote records", RemoteOperation.Fetch),
        .. Requests("RemoteDelete", "Deletions of a remote segment", RemoteOperation.Delete),
        .. Requests("BuildRemoteLogAuxState", "Restores of a follower from remote segments", RemoteOperation.Restore),
    ];

    public TieredStorage Tier => tier;

    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        TieredTopic all = new(null);
        SortedDictionary<string, TieredTopic> topics = new(StringComparer.Ordinal);
        HashSet<string> hosted = [];
        int failing = 0;
        foreach (TieredPartitionReport partition in tier.Report())
        {
            if (partition.LastError is not null) failing++;
            hosted.Add(partition.Name.Topic);
            if (!partition.IsLeader) continue;
            all.Led.Add(partition);
            Topic(partition.Name.Topic).Led.Add(partition);
        }

        foreach (((string topic, RemoteOperation operation), RemoteTraffic traffic) in tier.Counts.All)
        {
            RemoteTraffic sum = all[operation];
            all[operation] = new(sum.Requests + traffic.Requests, sum.Errors + traffic.Errors, sum.Bytes + traffic.Bytes);

            // A deleted topic stays in the totals, but its own series end.
            if (hosted.Contains(topic)) Topic(topic)[operation] = traffic;
        }

        writer.Add(Rows, [all, .. topics.Values.Where(topic => writer.Config.Topics.Admits(topic.Name!))]);
        writer.Add(Metric.Gauge("kafka_tier_failing_partitions", "Tiered partitions whose last copy or expiry failed."), failing);
        writer.Add(
            Metric.Gauge("kafka_tier_divergent_segments", "Remote segments that do not fit the epochs of the partitions led here."),
            all.Led.Sum(static partition => partition.DivergentSegments));
        writer.Add(Metric.Gauge("kafka_tier_unowned_bytes", "Bytes of unknown topics in the remote store."), tier.UnownedBytes);
        return ValueTask.CompletedTask;

        TieredTopic Topic(string name) => topics.TryGetValue(name, out TieredTopic? topic) ? topic : topics[name] = new TieredTopic(name);
    }

    private static MetricRow<TieredTopic> Led(string name, string help, Func<TieredPartitionReport, long> read) =>
        new(Topics.Gauge(name, help), topic => topic.Led.Sum(read));

    private static MetricRow<TieredTopic>[] Requests(string name, string what, RemoteOperation operation) =>
    [
        new(Topics.Meter($"{name}RequestsPerSec", $"{what}."), topic => topic[operation].Requests),
        new(Topics.Meter($"{name}ErrorsPerSec", $"{what} that failed."), topic => topic[operation].Errors),
    ];

    /// <summary>One topic, or all of them when it has no name.</summary>
    private sealed class TieredTopic(string? name) : IMetricSubject<TieredTopic>
    {
        private readonly Dictionary<RemoteOperation, RemoteTraffic> _traffic = [];

        public string? Name => name;

        public List<TieredPartitionReport> Led { get; } = [];

        public RemoteTraffic this[RemoteOperation operation]
        {
            get => _traffic.GetValueOrDefault(operation);
            set => _traffic[operation] = value;
        }

        public void Label(MetricsWriter writer, bool isFolded)
        {
            if (name is not null) writer.Label("topic", isFolded ? MetricsWriter.All : name);
        }

        public bool FoldsWith(TieredTopic other) => name is not null;
    }
}
