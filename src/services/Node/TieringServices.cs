using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>Composes tiered storage.</summary>
internal static class TieringServices
{
    /// <summary>The tiered storage of a partition host; null if it is switched off.</summary>
    public static TieredStorage? Create(
        NodeContext node, NodeDirectories directories, PartitionHost host, ClusterView cluster, TopicCreation creation,
            PeerListener listener)
    {
        if (!node.Config.Values.Get(RemoteStorageDefinitions.RemoteLogStorageSystemEnable)) return null;
        TieringOptions options = TieringOptions.From(node.Config.Values, node.Config.Resolver.StaticConfigs);
        IRemoteSegmentStore store = RemoteStoreSettings.Read(node.Config.Resolver).Open(node.OpenBucket);
        PeerConnections peers = new(listener, $"broker-{host.BrokerId}-tiering", () => host.Image);
        node.Stops.Add("remote store", _ =>
        {
            peers.Dispose();
            store.Dispose();
        });
        TieringContext context = new(
            new TieringHost(host, cluster, creation, peers, node.Timers), store, options, node.Time, directories.Logs.Failing,
            node.Loggers.CreateLogger<TieredStorage>());
        return new(context, directories.Data.FirstOrDefault(static data => !data.IsOffline) ?? directories.Metadata);
    }

    public static NodeService[] Compose(TieredStorage? tier, ClusterView cluster)
    {
        if (tier is null) return [];
        return [new NodeService("tiered storage", Start, () => tier.DisposeAsync().AsTask()) { Metrics = [new TieringMetrics(tier)] }];

        void Start() =>
            cluster.Publisher.Subscribe(_ => tier.MetadataChanged(new MetadataChanges()), (_, _, changes) => tier.MetadataChanged(changes));
    }

    private sealed class TieringHost(
        PartitionHost host, ClusterView cluster, TopicCreation creation, PeerConnections peers, TimerQueue timers)
        : ITieringHost
    {
        public PartitionClient Peers { get; } = new(peers, TimeSpan.FromSeconds(30));

        public int BrokerId => host.BrokerId;

        public string ClusterId => cluster.ClusterId;

        public MetadataImage Image => host.Image;

        public ConfigValues Values => cluster.BrokerValues();

        public IEnumerable<IHostedReplica> TieredReplicas => HostedReplica.TieredIn(host, timers);

        public IHostedReplica? Find(TopicPartition name) =>
            host.Find(name.Topic, name.Partition, out Partition? partition) == ErrorCode.None ? new HostedReplica(partition!, timers)
                : null;

        public async Task CreateTopicAsync(CreateTopicsRequest.CreatableTopic topic)
        {
            await Task.WhenAll(creation.Begin([topic], client: null)).WithoutHostPool();
            if (creation.LastErrorOf(topic.Name) is { } refusal) throw new IOException($"{topic.Name} was not created: {refusal}");
        }

        public Uuid NewSegmentId() => RandomId.Next();
    }
}
