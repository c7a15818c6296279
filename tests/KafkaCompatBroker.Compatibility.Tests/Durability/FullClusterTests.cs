using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>Three nodes, each on a small file system of its own, with producers that use acks=all while those fill up.</summary>
[Collection(MountCollection.Name)]
public sealed class FullClusterTests : IDisposable
{
    private const string Topic = "t";
    private const string Refusing = "Records are refused";

    private readonly SmallDisk[] _disks = [new(megabytes: 48), new(megabytes: 48), new(megabytes: 48)];

    [SmallDiskFact]
    public async Task A_full_cluster_commits_offsets_restarts_a_node_and_deletes_a_topic_and_then_producers_go_on()
    {
        await using NodeCluster cluster = await StartAsync();
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync(Topic, 1, 2, 3);
        await topics.CreateAsync("big", 2, 3, 1);
        await using OrderedLoad load = new(topics.Bootstrap, Topic);
        await load.MoreAsync(100);

        await FillAsync(cluster, topics.Bootstrap, "big");

        using IConsumer<string, string> consumer = ConfluentClients.Consumer(topics.Bootstrap);
        await consumer.CommitAsync(new TopicPartitionOffset(Topic, 0, 7));
        await cluster.StopAsync(3);
        await cluster.StartAsync(3);
        Assert.Equal(7, (await consumer.CommittedAsync(new TopicPartition(Topic, 0))).Value);
        using IAdminClient admin = ConfluentClients.Admin(topics.Bootstrap);
        await admin.DeleteTopicsAsync(["big"]);

        await load.MoreAsync(500);
        await load.StopAsync();
        await AssertEachOnceAsync(cluster, topics, Topic, load.Acknowledged);
    }

    public void Dispose() => Array.ForEach(_disks, static disk => disk.Dispose());

    // Small batches at the end: large ones would leave room for the metadata log by luck.
    private static async Task FillAsync(NodeCluster cluster, string bootstrap, string topic)
    {
        using IProducer<string, string> producer = ConfluentClients.Producer(bootstrap, static config =>
        {
            (config.BatchNumMessages, config.LingerMs, config.MessageTimeoutMs) = (1, 0, 1_000);
        });
        for (int count = 0; count < 80; count++)
            await producer.ProduceAsync(topic, new() { Value = new string('v', 500_000) });
        await UntilAsync(() =>
        {
            for (int count = 0; count < 200; count++) producer.Produce(topic, new() { Value = new string('v', 1_000) });
            producer.Flush();
            return cluster.RunningBrokers.Count(id => HasLogged(cluster, id, Refusing)) >= 2;
        });
    }

    private static bool HasLogged(NodeCluster cluster, int id, string text) =>
        cluster.Node(id).Output.Any(line => line.Contains(text, StringComparison.Ordinal));

    private static async Task AssertEachOnceAsync(NodeCluster cluster, ReplicatedTopics topics, string topic, int records)
    {
        await topics.UntilInSyncAsync(topic, 1, 2, 3);
        await ReplicaLogs.EqualAsync(cluster, topic, partitions: 1, records);
        Assert.Equal(
            Enumerable.Range(0, records).Select(static number => $"{number}"),
            ConfluentClients.Read(topics.Bootstrap, topic, 0, records).Select(static record => record.Message.Value));
    }

    private Task<NodeCluster> StartAsync() => NodeCluster.StartAsync(
    [
        .. _disks.Select(static disk => NodeCluster.Ours() with
        {
            DataDirectory = Path.Combine(disk.Path, "data"),
            Properties =
            [
                "min.insync.replicas=2", "offsets.topic.replication.factor=3", "offsets.topic.num.partitions=3",
                "log.segment.delete.delay.ms=100", "replica.lag.time.max.ms=4000", "http.listener=",
            ],
        }),
    ]);
}
