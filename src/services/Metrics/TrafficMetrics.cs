using KafkaCompatBroker.Broker.Partitions;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// What goes through the topics of this broker, under the names of Apache Kafka's BrokerTopicMetrics: each topic for itself, and without
/// a label the sum of all since the start.
/// </summary>
internal sealed class TrafficMetrics(PartitionHost host) : IMetricsSource
{
    private static readonly BeanType Topics = new("kafka.server", "BrokerTopicMetrics");

    private static readonly MetricRow<WatchedTopic>[] Rows =
    [
        new(Topics.Meter("MessagesInPerSec", "Records appended."), static topic => topic.Traffic.RecordsIn),
        new(Topics.Meter("BytesInPerSec", "Bytes appended, compressed as they are in the log."), static topic => topic.Traffic.BytesIn),
        new(Topics.Meter("BytesOutPerSec", "Bytes of records sent to consumers."), static topic => topic.Traffic.BytesOut),
        new(Topics.Meter("TotalProduceRequestsPerSec", "Partitions in produce requests."), static topic => topic.Traffic.Produces),
        new(Topics.Meter("TotalFetchRequestsPerSec", "Partitions that consumers and followers requested."),
            static topic => topic.Traffic.Fetches),
        new(Topics.Meter("FailedProduceRequestsPerSec", "Partition appends that failed because of a broker error."),
            static topic => topic.Traffic.FailedProduces),
        new(Topics.Meter("FailedFetchRequestsPerSec", "Partition reads that failed because of a broker error."),
            static topic => topic.Traffic.FailedFetches),
        new(Topics.Meter("BytesRejectedPerSec", "Bytes of batches that were too large."),
            static topic => topic.IfAny(topic.Traffic.BytesRejected)),
        new(Topics.Meter("ProduceMessageConversionsPerSec", "Records whose batch was rewritten, for example to recompress it."),
            static topic => topic.IfAny(topic.Traffic.RecordsConverted)),
    ];

    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        (IReadOnlyList<(string Topic, TopicTraffic Traffic)> byTopic, TopicTraffic sum) = host.ReadTraffic();
        List<WatchedTopic> topics = [new(null, sum)];
        foreach ((string topic, TopicTraffic traffic) in byTopic)
        {
            if (writer.Config.Topics.Admits(topic)) topics.Add(new(topic, traffic));
        }

        writer.Add(Rows, topics);
        writer.Add(Topics.Meter("FetchMessageConversionsPerSec", "Always 0: records are sent in their stored format."), 0);
        writer.Add(Topics.Meter("ReplicationBytesInPerSec", "Bytes copied from leaders."), sum.ReplicationBytesIn);
        writer.Add(Topics.Meter("ReplicationBytesOutPerSec", "Bytes of records sent to followers."), sum.ReplicationBytesOut);
        writer.Add(BeanType.Replicas.Meter("IsrShrinksPerSec", "ISR shrinks of the partitions that this broker leads."), sum.IsrShrinks);
        writer.Add(BeanType.Replicas.Meter("IsrExpandsPerSec", "ISR expansions of the partitions that this broker leads."), sum.IsrExpands);
        return ValueTask.CompletedTask;
    }

    /// <summary>One topic, or all of them when it has no name.</summary>
    private sealed record WatchedTopic(string? Name, TopicTraffic Traffic) : IMetricSubject<WatchedTopic>
    {
        /// <summary>A rare event gets a series for a topic only once it has happened there.</summary>
        public long? IfAny(long count) => count > 0 || Name is null ? count : null;

        public void Label(MetricsWriter writer, bool isFolded)
        {
            if (Name is not null) writer.Label("topic", isFolded ? MetricsWriter.All : Name);
        }

        public bool FoldsWith(WatchedTopic other) => Name is not null;
    }
}
