using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>The share coordinator of a broker and what belongs to it, composed once (KIP-932).</summary>
public sealed class ShareServices : CoordinatorServices<ShareStateShard>
{
    private readonly Attempts _attempts;

    /// <param name="site">What coordinators of this broker share.</param>
    /// <param name="peerListener">The listener by which brokers reach each other.</param>
    /// <param name="creation">Makes the coordinator's topic and dead-letter topics.</param>
    public ShareServices(CoordinatorSite site, PeerListener peerListener, TopicCreation creation)
        : base(site, peerListener)
    {
        ClusterView cluster = site.Cluster;
        ConfigValues values = cluster.BrokerValues();
        CoordinatorOptions options = new()
        {
            OutlivesEpochs = true,
            BrokerId = cluster.NodeId,
            Log = CoordinatorLog.Share,
            Topic = TopicName.ShareGroupState,
            Codec = (CompressionType)values.Int("share.coordinator.state.topic.compression.codec"),
            Effects = (partition, _, effect) => Prune(site.Partitions, partition, (PruneShareState)effect),
            CommitTimeoutMs = () => cluster.BrokerValues().Int("share.coordinator.write.timeout.ms"),
            AppendLingerMs = values.Int("share.coordinator.append.linger.ms"),
            KeptBufferBytesMax = () => cluster.BrokerValues().Int("share.coordinator.cached.buffer.max.bytes"),
            LoadBufferBytes = values.Int("share.coordinator.load.buffer.size"),
            LoadsAtOnce = Math.Min(values.Int("share.coordinator.threads"), Environment.ProcessorCount),
        };
        CoordinatorRuntime<ShareStateShard> runtime = Run(options, (_, _) => new ShareStateShard(
            values.Int("share.coordinator.snapshot.update.records.per.snapshot"),
            values.Int("share.coordinator.cold.partition.snapshot.interval.ms"),
            values.Int("share.coordinator.state.topic.prune.interval.ms")));
        _attempts = new Attempts(site.Time);
        PeerConnections peers = Connect("shares");
        EndOffsets = new EndOffsets(site.Partitions, peers, RequestTimeout);
        States = new ShareStates(cluster, runtime, peers, creation, _attempts);
        DeadLetterQueue deadLetters = new(site, Connect("dead-letters"), creation, _attempts);
        Delivery = new ShareDelivery(site, States, deadLetters, new DiskReadThreads(site.Timers));
    }

    /// <summary>Ends of partitions, on whichever broker leads them.</summary>
    public EndOffsets EndOffsets { get; }

    /// <summary>Reads and deletes the state of share groups.</summary>
    public ShareStates States { get; }

    /// <summary>Records for the members of share groups.</summary>
    public ShareDelivery Delivery { get; }

    protected override void GiveUp() => _attempts.Stop();

    // Aside, since files go. What is not cut off now is the next time.
    private static void Prune(PartitionHost host, int index, PruneShareState prune)
    {
        host.Find(TopicName.ShareGroupState, index, out Partition? partition);
        if (partition?.Log.LogStartOffset < prune.Offset) Task.Run(() => partition.DeleteRecordsBefore(prune.Offset, out _, out _));
    }
}
