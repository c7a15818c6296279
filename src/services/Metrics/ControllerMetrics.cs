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
        Add("PreferredReplicaImbalanceCount", "Partitions whose leader is not the preferred replica.",
            partitions.Count(static partition => partition.Leader != partition.Replicas.FirstOrDefault(PartitionImage.NoLeader)));
        Add("GlobalTopicCount", "Topics of the cluster.", image.TopicsById.Count);
        Add("GlobalPartitionCount", "Partitions of the cluster.", partitions.Length);
        Add("ActiveBrokerCount", "Active brokers.", image.Brokers.Values.Count(static broker => !broker.IsFenced));
        Add("FencedBrokerCount", "Registered brokers that are fenced.",
            image.Brokers.Values.Count(static broker => broker.IsFenced));
        Add("LastAppliedRecordOffset", "Offset of the last metadata record that this node has applied.", image.Offset);
        Add("MetadataErrorCount", "Always 0: a node exits if it cannot apply a metadata record.", 0);
        writer.Add(
            Stats.Meter("UncleanLeaderElectionsPerSec", "Unclean leader elections, which may lose records."),
            elections.Unclean);
        writer.Add(Stats.Meter("LeaderElectionsPerSec", "Partition leader elections."), elections.All);
        AddTimes("EventQueueTimeMs", "Milliseconds that an event waited in the controller's queue.", controller.Times.Waiting);
        AddTimes("EventQueueProcessingTimeMs", "Milliseconds that the controller took to process an event.", controller.Times.Deciding);
        return ValueTask.CompletedTask;

        void Add(string name, string help, double value) => writer.Add(BeanType.Controller.Gauge(name, help), value);

        void AddTimes(string name, string help, RecentDurations durations) => writer.AddPercentiles(Events.Gauge(name, help), durations);
    }
}
