using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Quorum;

namespace KafkaCompatBroker.Metrics;

/// <summary>The quorum of controllers as this node sees it, under the names of Apache Kafka's raft-metrics.</summary>
internal sealed class QuorumMetrics(MetadataLog log, PeerTraffic traffic, bool isController, TimeProvider time) : IMetricsSource
{
    private static readonly BeanType Raft = new("kafka.server", "raft-metrics") { Spelling = "raftmetrics" };
    private static readonly BeanType Channel = new("kafka.server", "raft-channel-metrics") { Spelling = "raftchannelmetrics" };
    private static readonly BeanType OfBroker = new("kafka.server", "broker-metadata-metrics") { Spelling = "brokermetadatametrics" };

    private readonly RecentRates _rates = new(time);

    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        if (log.Standing is not { } now) return ValueTask.CompletedTask;

        writer.Add(Raft.Attribute("current-state", "1 for this node's role in the quorum."), 1, ("current_state", now.Role));
        Add("current-leader", "Node that leads the quorum; -1 when none is known.", log.Leadership.LeaderId);
        Add("current-epoch", "Current epoch of the quorum, which increases with each election.", log.Leadership.Epoch);
        Add("current-vote", "Node that this node voted for; -1 for none.", now.VotedId);
        Add("high-watermark", "First offset of the metadata log that is not known to be committed.", now.HighWatermark);
        Add("log-end-offset", "Next offset of this node's metadata log.", now.EndOffset);
        Add("append-records-rate", "Records per second that this node appended as the leader.", _rates.PerSecond("append", now.Appended));
        Add("fetch-records-rate", "Records per second that this node fetched from the leader.", _rates.PerSecond("fetch", now.Fetched));
        Add("commit-latency-avg", "Milliseconds from a write of the leader until a majority had it.",
            _rates.Mean("commit", now.CommitMs, now.Commits));
        Add("election-latency-max", "Milliseconds without a known leader during the last election.", now.ElectionMs);
        writer.Add(
            Metric.Counter("kafka_metadata_log_damage_total", "Times that this node found damage in its metadata log."), log.DamageCount);
        writer.Add(
            Metric.Gauge("kafka_metadata_log_recovering", "1 while this node lacks metadata records that it had fsynced."),
            now.HasLostRecords ? 1 : 0);
        writer.Add(Channel.Attribute("request-total", "Requests to other nodes of the quorum."), traffic.Requests);
        writer.Add(Channel.Attribute("response-total", "Responses of other nodes of the quorum."), traffic.Responses);
        writer.Add(Channel.Attribute("outgoing-byte-total", "Bytes of requests to other nodes of the quorum."), traffic.BytesOut);
        writer.Add(Channel.Attribute("incoming-byte-total", "Bytes of responses from other nodes of the quorum."), traffic.BytesIn);
        if (now.AppliedLagMs is { } lagMs)
        {
            const string Help = "Age in milliseconds of the last metadata record when this node applied it.";
            writer.Add(OfBroker.Attribute("last-applied-record-lag-ms", Help), lagMs);
            if (isController) writer.Add(BeanType.Controller.Gauge("LastAppliedRecordLagMs", Help), lagMs);
        }

        return ValueTask.CompletedTask;

        void Add(string name, string help, double value) => writer.Add(Raft.Attribute(name, help), value);
    }
}
