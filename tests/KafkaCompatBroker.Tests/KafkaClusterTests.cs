using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

public sealed class KafkaClusterTests
{
    [Fact]
    public async Task Clients_continue_when_a_node_is_killed()
    {
        await using KafkaCluster cluster = await StartAsync();
        await Client.ProduceAsync(cluster.BootstrapServers, "t", "a");

        await cluster.Brokers[0].KillAsync();
        await Client.ProduceAsync(cluster.BootstrapServers, "t", "a", "a");
        await cluster.Brokers[0].RestartAsync();

        Assert.Equal("aaa", Client.Consume(cluster.BootstrapServers, "t", 3));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Others_take_over_from_a_node_that_is_paused_or_disconnected_and_take_it_back()
    {
        await using KafkaCluster cluster = await StartAsync();
        (KafkaBroker first, KafkaBroker second, KafkaBroker witness) = (cluster.Brokers[0], cluster.Brokers[1], cluster.Brokers[2]);

        first.Pause();
        await InSyncAsync(witness, 2, 3);
        await Client.ProduceAsync(witness.BootstrapServers, "t", "a");
        first.Resume();
        await InSyncAsync(witness, 1, 2, 3);

        second.Disconnect();
        await InSyncAsync(witness, 1, 3);
        await Client.ProduceAsync(witness.BootstrapServers, "t", "a");
        second.Reconnect();
        await InSyncAsync(witness, 1, 2, 3);

        Assert.Equal("aa", Client.Consume(cluster.BootstrapServers, "t", 2));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Nodes_that_cannot_start_do_not_leave_the_first_waiting_for_them()
    {
        await using KafkaBroker before = await KafkaBroker.StartAsync();
        await before.StopAsync();
        KafkaBrokerOptions onePortForAll = new()
        {
            Listeners = $"PLAINTEXT://{before.BootstrapServers}",
            Properties = { ["initial.broker.registration.timeout.ms"] = "600000" },
        };

        await Assert.ThrowsAsync<KafkaBrokerException>(() => KafkaCluster.StartAsync(3, onePortForAll).WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private static Task<KafkaCluster> StartAsync() => KafkaCluster.StartAsync(nodes: 3, new KafkaBrokerOptions
    {
        Properties = { ["broker.session.timeout.ms"] = "3000", ["broker.heartbeat.interval.ms"] = "500" },
        Topics = { new() { Name = "t", Partitions = 3 } },
    });

    private static async Task InSyncAsync(KafkaBroker witness, params int[] nodes)
    {
        using CancellationTokenSource deadline = new(TimeSpan.FromMinutes(1));
        while (Partitions(witness).Count(partition => partition.InSyncReplicas.Order().SequenceEqual(nodes)) < 3)
        {
            await Task.Delay(200, deadline.Token);
        }
    }

    // A new client each time: one that knows the cluster may send its request to the unresponsive node.
    private static List<PartitionMetadata> Partitions(KafkaBroker witness)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = witness.BootstrapServers }).Build();
        return admin.GetMetadata("t", TimeSpan.FromSeconds(30)).Topics[0].Partitions;
    }
}
