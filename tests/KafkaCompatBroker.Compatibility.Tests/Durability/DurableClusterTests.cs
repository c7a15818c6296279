using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>With log.flush.interval.messages=1, all three nodes lose power at the same moment.</summary>
[Collection(MountCollection.Name)]
public sealed class DurableClusterTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private static readonly string[] Properties =
    [
        "log.flush.interval.messages=1", "min.insync.replicas=2", "offsets.topic.replication.factor=3", "offsets.topic.num.partitions=1",
        "transaction.state.log.replication.factor=3", "transaction.state.log.min.isr=2", "transaction.state.log.num.partitions=1",
        .. ReplicatedTopics.ShortSessions,
    ];

    [PowerCutFact]
    public async Task Records_offsets_and_transactions_that_were_acknowledged_survive()
    {
        using PowerCutDisk first = new(), second = new(), third = new();
        PowerCutDisk[] disks = [first, second, third];
        await using var cluster = await StartAsync([.. disks.Select(On)]);
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync("records", 1, 2, 3);
        await topics.CreateAsync("transactions", 2, 3, 1);
        await using OrderedLoad load = new(topics.Bootstrap, "records");
        using var group = ConfluentClients.Consumer(topics.Bootstrap);
        using var transactional = ConfluentClients.Producer(topics.Bootstrap, static config =>
        {
            config.TransactionalId = "durable";
            config.TransactionTimeoutMs = 600_000;
        });
        transactional.InitTransactions(Limit);
        transactional.BeginTransaction();
        await transactional.ProduceAsync("transactions", new() { Value = "committed before" });
        transactional.CommitTransaction(Limit);
        transactional.BeginTransaction();
        await transactional.ProduceAsync("transactions", new() { Value = "open" });
        await load.MoreAsync(500);
        await group.CommitAsync(new TopicPartitionOffset("records", 0, 42));

        // The processes stop first: none may react to the failure of another's disk.
        const int StopSignal = 19;
        int[] nodes = [1, 2, 3];
        Array.ForEach(nodes, id => cluster.Node(id).Signal(StopSignal));
        Array.ForEach(disks, static disk => disk.CutPower());
        foreach (int id in nodes) await cluster.KillAsync(id);
        Array.ForEach(disks, static disk => disk.Restore());
        await cluster.StartAllAsync();

        await load.MoreAsync(100);
        await load.StopAsync();
        await ReplicaLogs.EqualAsync(cluster, "records", partitions: 1, load.Acknowledged);
        Assert.Equal(
            Enumerable.Range(0, load.Acknowledged).Select(static number => $"{number}"), Values(topics, "records", load.Acknowledged));
        Assert.Equal(42, (await group.CommittedAsync(new TopicPartition("records", 0))).Value);
        transactional.CommitTransaction(Limit);
        Assert.Equal(["committed before", "open"], Values(topics, "transactions", 2));
    }

    private static NodePlan On(PowerCutDisk disk) =>
        Ours() with { DataDirectory = Path.Combine(disk.Directory, "data"), Properties = Properties };

    private static IEnumerable<string> Values(ReplicatedTopics topics, string topic, int count) =>
        ConfluentClients.Read(topics.Bootstrap, topic, 0, count).Select(static read => read.Message.Value);
}
