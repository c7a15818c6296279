using System.Diagnostics.Metrics;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Shows a node's metrics on its meter, under the names that OpenTelemetry's collector and its rules for JMX have for Kafka. Nothing is
/// measured until a listener asks; the instruments of one round of it share one reading.
/// </summary>
internal sealed class NodeInstruments(Meter meter, NodeMetrics metrics, int nodeId, TimeProvider time)
{
    private const string Traffic = "kafka_server_brokertopicmetrics_";
    private const string Replicas = "kafka_server_replicamanager_";
    private const string Controller = "kafka_controller_kafkacontroller_";
    private const string Flushes = "kafka_log_logflushstats_logflushrateandtimems";
    private const string Requests = "kafka_network_requestmetrics_";

    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HashSet<string> _wanted = [];
    private readonly HashSet<string> _served = [];
    private ILookup<string, MetricSample>? _reading;
    private long _readTicks;
    private int _count;

    /// <summary>Creates the instruments.</summary>
    public void Publish()
    {
        Gauge("kafka.brokers", "{broker}", new Part("kafka_brokers"));
        Gauge("kafka.broker.state", null, new Part("kafka_server_kafkaserver_brokerstate"));
        Gauge("kafka.topic.partitions", "{partition}", new Part("kafka_topic_partitions"));
        Gauge("kafka.partition.current_offset", "1", new Part("kafka_topic_partition_current_offset"));
        Gauge("kafka.partition.oldest_offset", "1", new Part("kafka_topic_partition_oldest_offset"));
        Gauge("kafka.partition.replicas", "{replica}", new Part("kafka_topic_partition_replicas"));
        Gauge("kafka.partition.replicas_in_sync", "{replica}", new Part("kafka_topic_partition_in_sync_replica"));
        Gauge("kafka.partition.size", "By", new Part("kafka_log_log_size"));
        Gauge("kafka.consumer_group.members", "{member}", new Part("kafka_consumergroup_members"));
        Gauge("kafka.consumer_group.offset", "1", new Part("kafka_consumergroup_current_offset"));
        Gauge("kafka.consumer_group.offset_sum", "1", new Part("kafka_consumergroup_current_offset_sum"));
        Gauge("kafka.consumer_group.lag", "1", new Part("kafka_consumergroup_lag"));
        Gauge("kafka.consumer_group.lag_sum", "1", new Part("kafka_consumergroup_lag_sum"));
        Gauge("kafka.consumer_group.lag_time", "ms", new Part("kafka_consumer_lag_millis"));
        Gauge("kafka.partition.count", "{partition}", new Part(Replicas + "partitioncount"));
        Gauge("kafka.partition.offline", "{partition}", new Part(Controller + "offlinepartitionscount"));
        Gauge("kafka.partition.underReplicated", "{partition}", new Part(Replicas + "underreplicatedpartitions"));
        Gauge("kafka.partition.underMinIsr", "{partition}", new Part(Replicas + "underminisrpartitioncount"));
        Gauge("kafka.controller.active.count", "{controller}", new Part(Controller + "activecontrollercount"));
        Gauge("kafka.lag.max", "{message}", new Part("kafka_server_replicafetchermanager_maxlag", Where: ("clientId", "Replica")));
        Gauge("kafka.purgatory.size", "{request}", new Part("kafka_server_delayedoperationpurgatory_purgatorysize"));
        Gauge("kafka.logs.directory.usable", "By", new Part("kafka_log_directory_usable_bytes"));
        Gauge("kafka.request.queue", "{request}", new Part("kafka_network_requestchannel_requestqueuesize"));
        Gauge("kafka.request.time.50p", "ms", new Part(Requests + "totaltimems", Where: ("quantile", "0.50")));
        Gauge("kafka.request.time.99p", "ms", new Part(Requests + "totaltimems", Where: ("quantile", "0.99")));
        Gauge("kafka.logs.flush.time.50p", "ms", new Part(Flushes, Where: ("quantile", "0.50")));
        Gauge("kafka.logs.flush.time.99p", "ms", new Part(Flushes, Where: ("quantile", "0.99")));
        Counter("kafka.logs.flush.count", "{flush}", new Part(Flushes + "_count"));
        Counter("kafka.request.errors", "{error}", new Part(Requests + "errors_total"));
        Counter("kafka.message.count", "{message}", OfAllTopics("messagesin"));
        Counter("kafka.network.io", "By", OfAllTopics("bytesin", ("direction", "in")), OfAllTopics("bytesout", ("direction", "out")));
        Counter(
            "kafka.request.count", "{request}", OfAllTopics("totalproducerequests", ("type", "produce")),
            OfAllTopics("totalfetchrequests", ("type", "fetch")));
        Counter(
            "kafka.request.failed", "{request}", OfAllTopics("failedproducerequests", ("type", "produce")),
            OfAllTopics("failedfetchrequests", ("type", "fetch")));
        Counter(
            "kafka.isr.operation.count", "{operation}", new Part(Replicas + "isrshrinks_total", ("operation", "shrink")),
            new Part(Replicas + "isrexpands_total", ("operation", "expand")));
        Counter("kafka.leaderElection.count", "{election}", new Part("kafka_controller_controllerstats_leaderelections_total"));
        Counter(
            "kafka.leaderElection.unclean.count", "{election}", new Part("kafka_controller_controllerstats_uncleanleaderelections_total"));
    }

    private static Part OfAllTopics(string name, (string, string)? tag = null) => new($"{Traffic}{name}_total", tag, ("topic", ""));

    private static string TagOf(string label) => label switch
    {
        "consumergroup" => "group",
        "request" or "delayedOperation" => "type",
        _ => label,
    };

    private void Gauge(string name, string? unit, Part part) => meter.CreateObservableGauge(name, Observer(name, [part]), unit);

    private void Counter(string name, string unit, params Part[] parts) => meter.CreateObservableCounter(name, Observer(name, parts), unit);

    private Func<IEnumerable<Measurement<double>>> Observer(string name, Part[] parts)
    {
        lock (_gate)
        {
            _count++;
            foreach (Part part in parts) _wanted.Add(part.Metric);
        }

        return () => Observe(ReadFor(name), parts);
    }

    private IEnumerable<Measurement<double>> Observe(ILookup<string, MetricSample> reading, Part[] parts)
    {
        foreach (Part part in parts)
        {
            foreach (MetricSample sample
                in reading[part.Metric].Where(read => part.Where is not var (label, value) || read[label] == value))
            {
                // Several nodes may share a process, and so a listener.
                List<KeyValuePair<string, object?>> tags = [new("kafka.node.id", nodeId)];
                foreach ((string label, string value) in part.Tag is { } tag ? [.. sample.Labels, tag] : sample.Labels)
                {
                    if (label != part.Where?.Label) tags.Add(new(TagOf(label), value));
                }

                yield return new(sample.Value, tags);
            }
        }
    }

    // Listeners call on a thread of their own and cannot wait in another way.
    private ILookup<string, MetricSample> ReadFor(string instrument)
    {
        lock (_gate)
        {
            if (_reading is null || _served.Contains(instrument) || time.GetElapsedTime(_readTicks) > Round)
            {
                _reading = metrics.ReadAsync(metric => _wanted.Contains(metric.Name)).GetAwaiter().GetResult()
                    .ToLookup(static sample => sample.Metric.Name);
                _readTicks = time.GetTimestamp();
                _served.Clear();
            }

            ILookup<string, MetricSample> reading = _reading;
            _served.Add(instrument);
            if (_served.Count == _count) _reading = null;
            return reading;
        }
    }

    /// <summary>Series that an instrument shows.</summary>
    /// <param name="Metric">Their usual name.</param>
    /// <param name="Tag">The tag that distinguishes them from the instrument's other parts.</param>
    /// <param name="Where">Only those with this label, which is not shown.</param>
    private sealed record Part(string Metric, (string Name, string Value)? Tag = null, (string Label, string Value)? Where = null);
}
