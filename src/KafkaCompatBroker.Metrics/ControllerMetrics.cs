using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// The cluster as a controller sees it, under the names of Apache Kafka's MBean KafkaController. As in Kafka, every controller reports
/// these, and only the active one counts itself as active.
/// </summary>
/// <param name="cluster">The newest image.</param>
/// <param name="controller">The controller of this node.</param>
/// <param name="elections">Counts elections from the node's start on.</param>
internal sealed class ControllerMetrics(ClusterView cluster, ControllerShell controller, ElectionCounts elections) : IMetricsSource
{
    private static readonly BeanType Stats = new("kafka.controller", "ControllerStats");
    private static readonly BeanType Events = new("kafka.controller", "ControllerEventManager");

    public bool? IsOfBroker => false;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        MetadataImage image = cluster.Image;
        PartitionImage[] partitions = [.. image.TopicsById.Values.SelectMany(static topic => topic.Partitions)];
        Add("ActiveControllerCount", "1 on the active controller.", controller.IsActive ? 1 : 0);
        Add("PreferredReplicaImbalanceCount", "Partitions that are led by another than their first replica.",
            partitions.Count(static partition => partition.Leader != partition.Replicas.FirstOrDefault(PartitionImage.NoLeader)));
        Add("GlobalTopicCount", "Topics of the cluster.", image.TopicsById.Count);
        Add("GlobalPartitionCount", "Partitions of the cluster.", partitions.Length);
        Add("ActiveBrokerCount", "Brokers that serve.", image.Brokers.Values.Count(static broker => !broker.IsFenced));
        Add("FencedBrokerCount", "Brokers that are registered and do not serve.",
            image.Brokers.Values.Count(static broker => broker.IsFenced));
        Add("LastAppliedRecordOffset", "Offset of the last record of metadata that this node has applied.", image.Offset);
        Add("MetadataErrorCount", "Always 0: a node that cannot apply a record of metadata ends.", 0);
        writer.Add(
            Stats.Meter("UncleanLeaderElectionsPerSec", "Leaders that were not in sync when they were chosen: records may be lost."),
            elections.Unclean);
        writer.Add(Stats.Meter("LeaderElectionsPerSec", "How often a partition got another leader."), elections.All);
        AddTimes("EventQueueTimeMs", "Milliseconds that a command waited for its turn.", controller.Times.Waiting);
        AddTimes("EventQueueProcessingTimeMs", "Milliseconds that it took to decide a command.", controller.Times.Deciding);
        return ValueTask.CompletedTask;

        void Add(string name, string help, double value) => writer.Add(BeanType.Controller.Gauge(name, help), value);

        void AddTimes(string name, string help, RecentDurations durations) => writer.AddPercentiles(Events.Gauge(name, help), durations);
    }
}
