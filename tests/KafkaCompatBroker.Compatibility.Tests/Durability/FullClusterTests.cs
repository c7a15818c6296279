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
    public async Task A_full_cluster_commits_offsets_restarts_a_node_deletes_a_topic_and_then_accepts_records()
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

    [SmallDiskFact]
    public async Task A_shorter_retention_frees_every_disk_of_a_full_cluster_also_that_of_a_replica_that_has_withdrawn()
    {
        await using NodeCluster cluster = await StartAsync();
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync("big", 1, 2, 3);
        await FillAsync(cluster, topics.Bootstrap, "big");

        await topics.ConfigureAsync("big", "retention.ms", "1");

        await UntilAsync(() => Array.TrueForAll(_disks, static disk => new DriveInfo(disk.Path).AvailableFreeSpace > 20_000_000));
        await topics.UntilInSyncAsync("big", 1, 2, 3);
    }

    [SmallDiskFact]
    public async Task Deleted_records_free_the_disk_of_a_replica_that_has_withdrawn()
    {
        await using NodeCluster cluster = await StartAsync();
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync("big", 2, 3, 1);
        await File.WriteAllBytesAsync(Path.Combine(_disks[0].Path, "filler"), new byte[30_000_000]);
        await WriteMegabytesAsync(topics.Bootstrap, "big", 25);
        await topics.UntilInSyncAsync("big", 2, 3);

        // The response waits for every live broker, and the one that does not fetch may miss the timeout.
        using IAdminClient admin = ConfluentClients.Admin(topics.Bootstrap);
        Task deleting = admin.DeleteRecordsAsync([new TopicPartitionOffset("big", 0, Offset.End)]);

        await topics.UntilInSyncAsync("big", 1, 2, 3);
        await deleting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [SmallDiskFact]
    public async Task An_active_controller_that_cannot_store_a_new_epoch_hands_over_the_partition_that_it_leads()
    {
        // With this timeout the partition does not get a new leader merely because the broker is fenced.
        await using NodeCluster cluster = await StartAsync("broker.session.timeout.ms=600000");
        ReplicatedTopics topics = new(cluster);
        (int full, _) = await cluster.ActiveControllerAsync(1);
        int[] others = [.. cluster.RunningBrokers.Where(id => id != full)];
        await topics.CreateAsync(Topic, [full, .. others]);
        string filler = Path.Combine(_disks[full - 1].Path, "filler");
        SmallDisk.Fill(filler);

        // This record does not fit into the last block of the metadata log.
        await topics.ConfigureAsync(Topic, "leader.replication.throttled.replicas", string.Join(',', Enumerable.Repeat("0:9", 4_000)));
        await using OrderedLoad load = new(topics.Bootstrap, Topic);
        await load.MoreAsync(500);

        File.Delete(filler);
        await load.StopAsync();
        await AssertEachOnceAsync(cluster, topics, Topic, load.Acknowledged);
    }

    [SmallDiskAndKafkaFact]
    public async Task Java_and_librdkafka_producers_continue_without_duplicates_while_their_leaders_disk_is_full()
    {
        const int JavaRecords = 3_000;
        await using NodeCluster cluster = await StartAsync();
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync(Topic, 1, 2, 3);
        await topics.CreateAsync("java", 1, 2, 3);
        await using OrderedLoad load = new(topics.Bootstrap, Topic);

        // Unlike an application, this tool does not retry by default.
        using ScratchDirectory scratch = new();
        await File.WriteAllLinesAsync(scratch["producer.properties"], [$"retries={int.MaxValue}", "enable.idempotence=true"]);
        Task<CommandResult> java = KafkaTools.RunAsync(
            "kafka-verifiable-producer", "--bootstrap-server", topics.Bootstrap, "--topic", "java", "--acks", "-1",
            "--max-messages", $"{JavaRecords}", "--throughput", "500", "--command-config", scratch["producer.properties"]);
        await UntilAsync(() => ReplicaLogs.Of(cluster, 1, "java-0").Length > 0);

        string filler = Path.Combine(_disks[0].Path, "filler");
        SmallDisk.Fill(filler);
        await load.MoreAsync(2_000);
        int acknowledged = (await java).Lines.Count(static line => line.Contains("producer_send_success", StringComparison.Ordinal));
        File.Delete(filler);
        await load.StopAsync();

        await AssertEachOnceAsync(cluster, topics, Topic, load.Acknowledged);
        Assert.Equal(JavaRecords, acknowledged);
        await AssertEachOnceAsync(cluster, topics, "java", JavaRecords);
    }

    public void Dispose() => Array.ForEach(_disks, static disk => disk.Dispose());

    // Small batches at the end: large ones would leave room for the metadata log by luck.
    private static async Task FillAsync(NodeCluster cluster, string bootstrap, string topic)
    {
        using IProducer<string, string> producer = ConfluentClients.Producer(bootstrap, static config =>
        {
            (config.BatchNumMessages, config.LingerMs, config.MessageTimeoutMs) = (1, 0, 1_000);
        });
        await WriteMegabytesAsync(bootstrap, topic, 40);
        await UntilAsync(() =>
        {
            for (int count = 0; count < 200; count++) producer.Produce(topic, new() { Value = new string('v', 1_000) });
            producer.Flush();
            return cluster.RunningBrokers.Count(id => HasLogged(cluster, id, Refusing)) >= 2;
        });
    }

    private static async Task WriteMegabytesAsync(string bootstrap, string topic, int megabytes)
    {
        using IProducer<string, string> producer = ConfluentClients.Producer(bootstrap);
        for (int count = 0; count < 2 * megabytes; count++)
        {
            await producer.ProduceAsync(topic, new() { Value = new string('v', 500_000) });
        }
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

    private Task<NodeCluster> StartAsync(params string[] properties) => NodeCluster.StartAsync(
    [
        .. _disks.Select(disk => NodeCluster.Ours() with
        {
            DataDirectory = Path.Combine(disk.Path, "data"),
            Properties =
            [
                "min.insync.replicas=2", "offsets.topic.replication.factor=3", "offsets.topic.num.partitions=3",
                "log.segment.delete.delay.ms=100", "replica.lag.time.max.ms=4000", "http.listener=",
                "log.initial.task.delay.ms=0", "log.retention.check.interval.ms=500", .. properties,
            ],
        }),
    ]);
}
