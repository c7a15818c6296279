using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>Builds the planner's input from the image, the notes and the disk reports.</summary>
internal sealed class LoadReader(BrokerHistory brokers, MoveHistory moves)
{
    private (string Text, NamePattern? Pattern) _excluded = ("", null);

    /// <summary>The replication factor that the properties give an internal topic; 0 for any other.</summary>
    public static int ConfiguredFactor(BalanceView view, string topic) => topic switch
    {
        TopicName.GroupMetadata => GroupCoordinatorDefinitions.OffsetsTopicReplicationFactor,
        TopicName.TransactionState => TransactionDefinitions.TransactionStateLogReplicationFactor,
        TopicName.ShareGroupState => ShareAndStreamsDefinitions.ShareCoordinatorStateTopicReplicationFactor,
        _ => null,
    } is { } property ? view.Context.Resolver.BrokerValues(DynamicBrokerConfigs.None).Get(property) : 0;

    public ClusterLoad Read(BalanceView view, ClusterSurvey survey, DiskReports disks)
    {
        string excluded = view.Setting(BalanceDefinitions.ExcludedTopics);
        if (excluded != _excluded.Text) _excluded = (excluded, excluded.Length == 0 ? null : new NamePattern(excluded));
        NodeLoad[] nodes = survey.Nodes.Keys.ToArray(id => ReadNode(view.Image, id, disks));
        int staying = view.Repairs ? nodes.Count(static node => node.Condition is NodeCondition.Up or NodeCondition.Unavailable) : 0;
        HashSet<PartitionImage> own = new(view.Running.Select(static move => move.Partition!), ReferenceEqualityComparer.Instance);
        TopicLoad[] topics =
            view.Image.TopicsByName.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal).ToArray(ReadTopic);
        return new ClusterLoad(nodes, topics, view.Setting(BalanceDefinitions.DiskPercent));

        TopicLoad ReadTopic(TopicImage topic)
        {
            int minInSync = view.MinInSync(topic);
            int movableFrom = HeldMinimum.MayChange(topic) ? 0 : minInSync;
            return new(topic.Name, topic.Partitions.ToArray((_, index) => ReadPartition(topic, index, movableFrom)))
            {
                MinInSyncReplicas = minInSync,
                ReplicasMin = view.RequestedFactor(topic) ?? Math.Min(staying, ConfiguredFactor(view, topic.Name)),
                ReplicasMax = view.RequestedFactor(topic) ?? int.MaxValue,
                IsPinned = view.Notes.PinnedTopics.Contains(topic.Id) || _excluded.Pattern?.Matches(topic.Name) == true,
            };
        }

        // A partition with fewer replicas than movableFrom would refuse writes during a move.
        PartitionLoad ReadPartition(TopicImage topic, int index, int movableFrom)
        {
            PartitionImage partition = topic.Partitions[index];
            int[] replicas =
                partition.RemovingReplicas is [] ? partition.Replicas : [.. partition.Replicas.Except(partition.RemovingReplicas)];

            // Apache Kafka and earlier releases mark every replica as leaving after some requests that name a partition twice.
            if (replicas is []) replicas = partition.Replicas;
            bool isOperators = (partition.IsReassigning && !own.Contains(partition))
                || view.Notes.TakenByOperator.Contains(new(topic.Id, index));
            return new PartitionLoad(replicas, partition.Isr, disks.SizeOf(topic.Name, index, partition.Replicas))
            {
                Removing = partition.RemovingReplicas,
                Settled = moves.Settled(topic.Name, index),
                Obstacle = isOperators ? ObstacleKind.ReassignedByOperator
                    : partition.Leader == PartitionImage.NoLeader ? ObstacleKind.NoLeader
                    : partition.Replicas.Length < movableFrom ? ObstacleKind.OtherPartitionOffline : null,
            };
        }
    }

    private NodeLoad ReadNode(MetadataImage image, int id, DiskReports disks)
    {
        BrokerImage? broker = image.Brokers.GetValueOrDefault(id);
        bool isCordoned = broker is { CordonedLogDirs.IsDefaultOrEmpty: false } && broker.LogDirs.All(broker.CordonedLogDirs.Contains);
        NodeCondition condition = image.IsDraining(id) ? NodeCondition.Draining
            : brokers.Lost.Contains(id) ? NodeCondition.Lost
            : image.IsActive(id) && !image.IsInMaintenance(id) && !isCordoned ? NodeCondition.Up : NodeCondition.Unavailable;

        // An unregistered broker has no rack any more, and must not count as a rack of its own.
        if (broker is null && condition == NodeCondition.Lost) condition = NodeCondition.Draining;
        return new NodeLoad(id, broker?.Rack, condition, disks.DiskOf(id) is { } disk
            ? disk with { DeletedBytes = moves.DeletedBytes(id) } : null);
    }
}
