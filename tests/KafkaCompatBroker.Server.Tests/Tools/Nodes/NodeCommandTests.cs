using System.Text.RegularExpressions;
using Confluent.Kafka;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Tools.Tests.Nodes.Commands;
using ErrorCode = KafkaCompatBroker.Protocol.Messages.ErrorCode;

namespace KafkaCompatBroker.Tools.Tests.Nodes;

/// <summary>The commands against nodes in this process, with librdkafka as the witness.</summary>
public sealed class NodeCommandTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly Dictionary<string, string> Properties =
        new() { ["min.insync.replicas"] = "2", ["balance.disk.percent"] = "100" };

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_topic_gets_replicas_without_a_failed_write_and_a_broker_goes_through_maintenance()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, Properties);
        TestBroker first = cluster.Brokers[0];
        await RunAsync(first, "topics --create --topic orders --partitions 6 --replication-factor 1");
        using var producer = new ProducerBuilder<Null, byte[]>(
            new ProducerConfig { BootstrapServers = $"127.0.0.1:{first.Port}", Acks = Acks.All, MessageSendMaxRetries = 0 }).Build();
        for (int index = 0; index < 6; index++)
        {
            await producer.ProduceAsync(new TopicPartition("orders", index), new() { Value = new byte[500_000] });
        }

        Assert.Contains("no replica to spare: orders", await RunAsync(first, "nodes maintenance 2", exitCode: 1));
        Assert.Contains("the number of brokers, 3", await RunAsync(first, "balance --topic orders --replication-factor 4", exitCode: 1));

        Task raising = RunAsync(first, "balance --topic ord.* --replication-factor 3");
        while (!raising.IsCompleted) await producer.ProduceAsync("orders", new() { Value = [1] });
        await raising;
        int[] leaders =
            await UntilAsync(first, static partitions => partitions.All(static partition => partition.InSyncReplicas.Length == 3));

        Assert.Contains("Broker 2 may be stopped.", await RunAsync(first, "nodes maintenance 2"));
        Assert.Matches(@"2 +- +up,maintenance +no +6 +0 ", await RunAsync(first, "nodes"));
        await cluster.Brokers[1].RestartAsync();
        await RunAsync(first, "nodes resume 2");
        await UntilAsync(first, partitions => partitions.Select(static partition => partition.Leader).SequenceEqual(leaders));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_voter_is_decommissioned_and_the_rest_is_balanced()
    {
        await using var quorum = await TestCluster.StartVotersAsync(4, isDynamic: true, Properties);
        TestBroker first = quorum.Brokers[0];
        await RunAsync(first, "topics --create --topic orders --partitions 12 --replication-factor 3");

        Assert.Contains("Stop it", await RunAsync(first, "nodes decommission 4"));
        Assert.Matches(@"4 +- +up,decommissioning +no +0 +0 ", await RunAsync(first, "nodes"));
        await quorum.Brokers[3].Server.StopAsync();
        await Eventually.UntilAsync(async () =>
            !(await RunAsync(first, "cluster list-endpoints --include-fenced-brokers")).Contains("\n4 "));
        Assert.Contains("already has a replica", await RunAsync(first, "nodes drain 3", exitCode: 1));

        await quorum.Prepare(Properties).RunAsync();

        // The node that makes the plan learns of the new broker a moment after that broker is ready.
        await Eventually.UntilAsync(async () => Regex.IsMatch(await RunAsync(first, "balance --dry-run"), @"""replicas"":\[[^]]*5"));
        await RunAsync(first, "balance");

        await UntilAsync(first, static partitions => partitions.Count(static partition => partition.Replicas.Contains(5)) == 9
            && partitions.Count(static partition => partition.Leader == 5) == 3);
    }

    [Fact]
    public async Task A_request_that_waits_on_a_drained_broker_is_sent_to_the_new_leader()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, Properties);
        TestBroker first = cluster.Brokers[0];
        await RunAsync(first, "topics --create --topic orders --replica-assignment 1");
        await RunAsync(first, "producer-perf-test --topic orders --num-records 1 --record-size 1 --throughput -1");
        using TestClient client = await first.ConnectAsync();
        FetchRequest.FetchTopic topic = new() { Topic = "orders", Partitions = [new() { FetchOffset = 1, PartitionMaxBytes = 1_000 }] };
        Task<FetchResponse> waiting = client.CallAsync(new FetchRequest { MinBytes = 1, MaxWaitMs = 60_000, Topics = [topic] }, 12);

        await RunAsync(first, "nodes drain 1");

        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await waiting).Responses[0].Partitions[0].ErrorCode);
    }

    private static async Task<int[]> UntilAsync(TestBroker broker, Func<List<PartitionMetadata>, bool> holds)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = $"127.0.0.1:{broker.Port}" }).Build();
        List<PartitionMetadata> partitions = await Eventually.UntilAsync(
            () => Task.FromResult(admin.GetMetadata("orders", Timeout).Topics[0].Partitions), holds);
        return [.. partitions.Select(static partition => partition.Leader)];
    }
}
