using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>Builds and owns a broker's share coordinator and its related services (KIP-932).</summary>
public sealed class ShareServices : CoordinatorServices<ShareStateShard>
{
    /// <summary>The timeout of one request for the state of share groups or with dead letters.</summary>
    internal static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(10);

    // Longer than the cluster needs to detect a failed broker, and shorter than a client's request timeout.
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(15);

    private readonly RequestRetries _attempts;

    /// <param name="context">The dependencies that this broker's coordinators share.</param>
    /// <param name="peerListener">The inter-broker listener.</param>
    /// <param name="creation">Creates the coordinator's topic and dead-letter topics.</param>
    public ShareServices(CoordinatorContext context, PeerListener peerListener, TopicCreation creation)
        : base(context, peerListener)
    {
        ClusterView cluster = context.Cluster;
        ConfigValues values = cluster.BrokerValues();
        CoordinatorOptions options = new()
        {
            OutlivesEpochs = true,
            BrokerId = cluster.NodeId,
            Log = CoordinatorLog.Share,
            Topic = TopicName.ShareGroupState,
            Codec = (CompressionType)values.Get(ShareAndStreamsDefinitions.ShareCoordinatorStateTopicCompressionCodec),
            Effects = (partition, _, effect) => Prune(context.Partitions, partition, (PruneShareState)effect),
            CommitTimeoutMs = () => cluster.BrokerValues().Get(ShareAndStreamsDefinitions.ShareCoordinatorWriteTimeoutMs),
            AppendLingerMs = values.Get(ShareAndStreamsDefinitions.ShareCoordinatorAppendLingerMs),
            KeptBufferBytesMax = () => cluster.BrokerValues().Get(ShareAndStreamsDefinitions.ShareCoordinatorCachedBufferMaxBytes),
            LoadBufferBytes = values.Get(ShareAndStreamsDefinitions.ShareCoordinatorLoadBufferSize),
            LoadsAtOnce = Math.Min(values.Get(ShareAndStreamsDefinitions.ShareCoordinatorThreads), Environment.ProcessorCount),
        };
        CoordinatorRuntime<ShareStateShard> runtime = Run(options, (_, _) => new ShareStateShard(
            values.Get(ShareAndStreamsDefinitions.ShareCoordinatorSnapshotUpdateRecordsPerSnapshot),
            values.Get(ShareAndStreamsDefinitions.ShareCoordinatorColdPartitionSnapshotIntervalMs),
            values.Get(ShareAndStreamsDefinitions.ShareCoordinatorStateTopicPruneIntervalMs)));
        _attempts = new RequestRetries(context.Time, RetryTimeout);
        PeerConnections peers = Connect("shares");
        EndOffsets = new EndOffsets(context.Partitions, new(peers, RequestTimeout));
        States = new ShareStates(cluster, runtime, peers, creation, _attempts);
        DeadLetterQueue deadLetters = new(context, new(Connect("dead-letters"), WriteTimeout), creation, _attempts);
        Delivery = new ShareDelivery(context, States, deadLetters, new DiskReadThreads(context.Timers));
    }

    /// <summary>Looks up the end offsets of partitions on their leaders.</summary>
    public EndOffsets EndOffsets { get; }

    /// <summary>Reads and deletes the state of share groups.</summary>
    public ShareStates States { get; }

    /// <summary>Delivers records to the members of share groups.</summary>
    public ShareDelivery Delivery { get; }

    protected override void StopRetries() => _attempts.Stop();

    // Runs on the thread pool, because it deletes files. If it fails, the next prune deletes the records.
    private static void Prune(PartitionHost host, int index, PruneShareState prune)
    {
        host.Find(TopicName.ShareGroupState, index, out Partition? partition);
        if (partition is null || partition.Log.LogStartOffset >= prune.Offset) return;
        Workers.Run(() => partition.DeleteRecordsBefore(prune.Offset, out _, out _)).LogFailure("pruning of share state");
    }
}
