using System.Net.NetworkInformation;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>Three brokers that replicate each other's partitions over real sockets.</summary>
public sealed class ReplicationTests
{
    private static readonly string[] Values = ["a", "b", "c"];

    [Fact]
    public async Task All_replicas_hold_what_was_produced_byte_for_byte()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 3);
        await cluster.CreateTopicAsync("t", [[1, 2, 3], [2, 3, 1], [3, 1, 2]]);

        for (int partition = 0; partition < 3; partition++)
        {
            for (int round = 0; round < 5; round++)
            {
                await ProduceAsync(
                    cluster.Brokers[partition], "t", partition, acks: (short)(round % 2 == 0 ? -1 : 1),
                    Batches.Idempotent(7, 0, round * Values.Length, Values));
            }
        }

        for (int partition = 0; partition < 3; partition++) await EqualAsync(cluster, $"t-{partition}", records: 15);
    }

    [Fact]
    public async Task Every_replica_describes_producers()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2);
        await cluster.CreateTopicAsync("t", [[1, 2]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Idempotent(7, 0, 0, Values));

        DescribeProducersRequest request = new() { Topics = [new() { Name = "t", PartitionIndexes = [0] }] };
        foreach (TestBroker broker in cluster.Brokers)
        {
            using TestClient client = await broker.ConnectAsync();
            await UntilAsync(async () =>
            {
                DescribeProducersResponse response = await client.CallAsync(request, 0);
                return response.Topics[0].Partitions[0] is
                {
                    ErrorCode: ErrorCode.None,
                    ActiveProducers: [{ ProducerId: 7, LastSequence: 2 }]
                };
            });
        }
    }

    [Fact]
    public async Task Leadership_moves_and_nothing_is_lost()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 3);
        await cluster.CreateTopicAsync("t", [[1, 2, 3]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Of("first"));

        await cluster.Brokers[0].Server.StopAsync();
        await ProduceAsync(cluster.Brokers[1], "t", 0, acks: 1, Batches.Of("second"));
        await cluster.Brokers[0].RunAsync();

        await EqualAsync(cluster, "t-0", records: 2);
    }

    [Fact]
    public async Task A_replica_that_lost_its_log_is_not_elected_before_one_that_shut_down_cleanly()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, new() { ["min.insync.replicas"] = "2" });
        await cluster.CreateTopicAsync("t", [[1, 2]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Of("kept"));
        await cluster.Brokers[1].Server.StopAsync();
        await cluster.Brokers[0].Server.StopAsync();
        string data = Path.Combine(cluster.Brokers[0].Directory, "data");
        File.Delete(Path.Combine(data, ".kafka_cleanshutdown"));
        Directory.Delete(Path.Combine(data, "t-0"), recursive: true);

        await cluster.Brokers[0].RunAsync();
        await cluster.Brokers[1].RunAsync();

        await EqualAsync(cluster, "t-0", records: 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Topic_that_was_recreated_while_a_broker_was_down_is_replicated_to_it(bool isClean)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, new() { ["log.dirs"] = "{directory}/data,{directory}/more" });
        int[][] replicas = [[1, 2], [2, 1], [1, 2]];
        await cluster.CreateTopicAsync("t", replicas);
        for (int partition = 0; partition < replicas.Length; partition++)
        {
            await ProduceAsync(cluster.Brokers[replicas[partition][0] - 1], "t", partition, acks: -1, Batches.Of("old", "old"));
        }

        await cluster.Brokers[1].Server.StopAsync();
        if (!isClean) File.Delete(Path.Combine(cluster.Brokers[1].Directory, "data", ".kafka_cleanshutdown"));
        using (TestClient client = await cluster.Brokers[0].ConnectAsync())
        {
            DeleteTopicsResponse deleted = await client.CallAsync(new DeleteTopicsRequest { TopicNames = ["t"], TimeoutMs = 10_000 }, 5);
            Assert.Equal(ErrorCode.None, deleted.Responses[0].ErrorCode);
        }

        await cluster.CreateTopicAsync("t", replicas);
        for (int partition = 0; partition < replicas.Length; partition++)
        {
            await ProduceAsync(cluster.Brokers[0], "t", partition, acks: 1, Batches.Of("new"));
        }

        await cluster.Brokers[1].RunAsync();

        for (int partition = 0; partition < replicas.Length; partition++)
        {
            await InSyncAsync(cluster.Brokers[0], "t", partition, count: 2);
        }
    }

    [Fact]
    public async Task Old_leader_truncates_the_records_that_an_unclean_leader_lacks()
    {
        LineLog log = new();
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2, WatchedNode.Properties(), loggers: log);
        await cluster.CreateTopicAsync("t", [[1, 2]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Of("common"));

        await cluster.Brokers[1].Server.StopAsync();
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: 1, Batches.Of("lost", "lost"));
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: 1, Batches.Of("lost"));
        await cluster.Brokers[0].Server.StopAsync();
        await cluster.Brokers[1].RunAsync();
        await ElectUncleanAsync(cluster.Brokers[1], "t");
        await ProduceAsync(cluster.Brokers[1], "t", 0, acks: 1, Batches.Of("kept"));
        await cluster.Brokers[0].RunAsync();

        await EqualAsync(cluster, "t-0", records: 2);
        await log.FindAsync("t-0 is offline");
        await log.FindAsync("t-0: unclean leader election, 2 instead of -1");
        Assert.Equal(1, (await cluster.Controller.ScrapeAsync())["kafka_controller_controllerstats_uncleanleaderelections_total"]);
    }

    [Fact]
    public async Task A_follower_logs_that_it_cannot_reach_its_leader()
    {
        LineLog log = new();
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2, loggers: log);
        await cluster.CreateTopicAsync("t", [[1, 2]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Of("a"));

        // Without a controller, no other broker becomes the leader first.
        await cluster.Controller.Server.KillAsync();
        await cluster.Brokers[0].Server.KillAsync();
        await log.FindAsync("Connection to node 1 could not be established");
        await cluster.Brokers[1].Server.KillAsync();
    }

    [Fact]
    public async Task Deleted_topics_are_removed_from_every_replica()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2);
        await cluster.CreateTopicAsync("t", [[1, 2]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Of("a"));
        await EqualAsync(cluster, "t-0", records: 1);

        using TestClient client = await cluster.Brokers[1].ConnectAsync();
        await client.CallAsync(new DeleteTopicsRequest { TopicNames = ["t"], TimeoutMs = 10_000 }, 5);

        await UntilAsync(() => cluster.Brokers.All(static broker => !Directory.Exists(Path.Combine(broker.Directory, "data", "t-0"))));
    }

    [Fact]
    public async Task Reassigned_partitions_are_replicated_and_then_removed_from_the_old_broker()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 3);
        await cluster.CreateTopicAsync("t", [[1]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Of("a"));
        byte[] expected = Log(cluster.Brokers[0], "t-0");

        using TestClient client = await cluster.Brokers[2].ConnectAsync();
        AlterPartitionReassignmentsResponse response =
            await client.CallAsync(
            new AlterPartitionReassignmentsRequest
            {
                TimeoutMs = 10_000,
                Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = 0, Replicas = [2, 3] }] }],
            }, 0);
        Assert.Equal(ErrorCode.None, response.ErrorCode);

        await UntilAsync(() => !Directory.Exists(Path.Combine(cluster.Brokers[0].Directory, "data", "t-0")));
        Assert.All(cluster.Brokers.Skip(1), broker => Assert.Equal(expected, Log(broker, "t-0")));
        await ProduceAsync(cluster.Brokers[1], "t", 0, acks: -1, Batches.Of("b"));
    }

    [Fact]
    public async Task Committed_offsets_survive_the_loss_of_their_coordinator()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 3);
        await cluster.CreateTopicAsync("t", [[3]]);
        await cluster.CreateTopicAsync("__consumer_offsets", [[1, 2, 3]]);
        OffsetCommitRequest commit = new()
        {
            GroupId = "g",
            Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = 0, CommittedOffset = 7 }] }],
        };
        await UntilAsync(async () =>
        {
            using TestClient client = await cluster.Brokers[0].ConnectAsync();
            return (await client.CallAsync(commit, 8)).Topics[0].Partitions[0].ErrorCode == ErrorCode.None;
        });

        await cluster.Brokers[0].Server.StopAsync();

        OffsetFetchRequest fetch = new() { GroupId = "g", Topics = [new() { Name = "t", PartitionIndexes = [0] }] };
        await UntilAsync(async () =>
        {
            using TestClient client = await cluster.Brokers[1].ConnectAsync();
            OffsetFetchResponse found = await client.CallAsync(fetch, 7);
            return found.ErrorCode == ErrorCode.None && found.Topics[0].Partitions[0].CommittedOffset == 7;
        });
        await cluster.Brokers[0].RunAsync();
    }

    [Fact]
    public async Task The_partitions_of_one_leader_spread_over_the_fetchers()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2, new() { ["num.replica.fetchers"] = "2" });
        await cluster.CreateTopicAsync("t", [[1, 2], [2, 1], [1, 2], [2, 1]]);

        await UntilAsync(() => ConnectionsTo(cluster.Brokers[1]) == 2);
    }

    [Fact]
    public async Task The_partitions_of_one_leader_spread_over_its_directories()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(brokers: 2, new() { ["log.dirs"] = "{directory}/one,{directory}/two" });
        await cluster.CreateTopicAsync("t", [.. Enumerable.Range(0, 8).Select(static at => (int[])[1 + (at % 2), 2 - (at % 2)])]);
        int[] led = [0, 2, 4, 6];
        foreach (int index in led) await ProduceAsync(cluster.Brokers[0], "t", index, acks: 1, Batches.Of("a"));

        Assert.Equal(2, led.Count(index => Directory.Exists(Path.Combine(cluster.Brokers[0].Directory, "one", $"t-{index}"))));
    }

    [Fact]
    public async Task Fetcher_count_can_change_during_replication()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2, new() { ["num.replica.fetchers"] = "1" });
        await cluster.CreateTopicAsync("t", [[1, 2], [1, 2], [1, 2], [1, 2]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Of("a"));
        await UntilAsync(() => ConnectionsTo(cluster.Brokers[0]) == 1);

        await SetFetchersAsync(cluster.Brokers[1], 2);
        await UntilAsync(() => ConnectionsTo(cluster.Brokers[0]) == 2);
        for (int partition = 0; partition < 4; partition++)
        {
            await ProduceAsync(cluster.Brokers[0], "t", partition, acks: -1, Batches.Of("b"));
        }

        await SetFetchersAsync(cluster.Brokers[1], 1);
        await UntilAsync(() => ConnectionsTo(cluster.Brokers[0]) == 1);
        for (int partition = 0; partition < 4; partition++)
        {
            await ProduceAsync(cluster.Brokers[0], "t", partition, acks: -1, Batches.Of("c"));
        }
    }

    [Fact]
    public async Task A_killed_leader_is_replaced_without_waiting_for_its_session_or_for_fetches()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 3, new()
        {
            ["broker.session.timeout.ms"] = "600000",
            ["replica.fetch.wait.max.ms"] = "25000",
            ["replica.fetch.backoff.ms"] = "600000",
        });
        await cluster.CreateTopicAsync("t", [[1, 2, 3], [2, 3, 1]]);
        await ProduceAsync(cluster.Brokers[0], "t", 0, acks: -1, Batches.Of("before"));

        await cluster.Brokers[0].Server.KillAsync();

        await ProduceAsync(cluster.Brokers[1], "t", 0, acks: -1, Batches.Of("after"));
    }

    private static int ConnectionsTo(TestBroker broker) => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
        .Count(connection => connection.State == TcpState.Established && connection.RemoteEndPoint.Port == broker.Port);

    private static async Task SetFetchersAsync(TestBroker broker, int count)
    {
        using TestClient client = await broker.ConnectAsync();
        IncrementalAlterConfigsResponse response = await client.CallAsync(
            ConfigRequests.Alter(ConfigResourceType.Broker, "", [("num.replica.fetchers", $"{count}")]), 1);
        Assert.Equal(ErrorCode.None, response.Responses[0].ErrorCode);
    }

    private static async Task ElectUncleanAsync(TestBroker broker, string topic)
    {
        using TestClient client = await broker.ConnectAsync();
        ElectLeadersResponse response = await client.CallAsync(
            new ElectLeadersRequest { ElectionType = 1, TimeoutMs = 10_000, TopicPartitions = [new() { Topic = topic, Partitions = [0] }] },
            2);
        Assert.Equal(ErrorCode.None, response.ReplicaElectionResults[0].PartitionResult[0].ErrorCode);
    }

    private static async Task ProduceAsync(TestBroker broker, string topic, int partition, short acks, byte[] batch)
    {
        using TestClient client = await broker.ConnectAsync();
        ErrorCode error = ErrorCode.None;
        await UntilAsync(async () =>
        {
            ProduceResponse response = await client.CallAsync(TestRequests.Produce(topic, partition, batch, acks, timeoutMs: 15_000), 9);
            error = response.Responses[0].PartitionResponses[0].ErrorCode;

            // Otherwise the metadata has not reached this broker yet.
            return error is not (ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicOrPartition);
        });

        Assert.Equal(ErrorCode.None, error);
    }

    private static async Task InSyncAsync(TestBroker broker, string topic, int partition, int count)
    {
        using TestClient client = await broker.ConnectAsync();
        await UntilAsync(async () =>
        {
            MetadataResponse response = await client.CallAsync(new MetadataRequest { Topics = [new() { Name = topic }] }, 12);
            return response.Topics[0].Partitions.Single(responsePartition => responsePartition.PartitionIndex == partition)
                .IsrNodes.Length == count;
        });
    }

    /// <summary>Waits until the logs of all replicas are equal, ignoring the preallocated space after their ends.</summary>
    private static async Task EqualAsync(TestCluster cluster, string partition, int records)
    {
        byte[][] logs = [];
        await UntilAsync(
            () =>
            {
                logs = [.. cluster.Brokers.Select(broker => Log(broker, partition))];
                return Array.TrueForAll(logs, log => CountOf(log) == records && log.AsSpan().SequenceEqual(logs[0]));
            },
            () => $"{partition}: {string.Join(", ", logs.Select(static log => $"{CountOf(log)} records in {log.Length} bytes"))}");
    }

    private static byte[] Log(TestBroker broker, string partition)
    {
        string path = Path.Combine(broker.Directory, "data", partition, "00000000000000000000.log");
        if (!File.Exists(path)) return [];
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        byte[] bytes = new byte[(int)Math.Min(file.Length, 64 * 1024)];
        file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        int size = 0;
        while (RecordBatchView.TryRead(bytes.AsSpan(size), out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            size += batch.SizeInBytes;
        }

        return bytes[..size];
    }

    private static int CountOf(byte[] log)
    {
        int count = 0;
        for (int at = 0; RecordBatchView.TryRead(
            log.AsSpan(at), out RecordBatchView batch) == RecordBatchStatus.Ok; at += batch.SizeInBytes)
        {
            count += batch.RecordCount;
        }

        return count;
    }
}
