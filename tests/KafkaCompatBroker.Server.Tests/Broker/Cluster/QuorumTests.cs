using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public class QuorumTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Three_voters_form_one_cluster_that_survives_the_loss_of_each_leader(bool isDynamic)
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic);
        for (int round = 0; round < 3; round++)
        {
            foreach (TestBroker node in quorum.Brokers) await node.CreateTopicAsync($"topic-{round}-{node.Server.NodeId}", partitions: 3);
            int leader = (await DescribeAsync(quorum.Brokers[round])).LeaderId;
            Assert.Equal(3, (await DescribeAsync(quorum.Brokers[round])).CurrentVoters.Length);
            await quorum.Brokers[leader - 1].RestartAsync();
        }

        using TestClient client = await quorum.Brokers[0].ConnectAsync();
        MetadataResponse metadata = await UntilAsync(
            () => client.CallAsync(new MetadataRequest { Topics = null }, 12), static seen => seen.Topics.Length == 9);
        Assert.All(
            metadata.Topics,
            static topic => Assert.Equal([1, 2, 3], topic.Partitions.Select(static partition => partition.ReplicaNodes[0]).Order()));
    }

    [Fact]
    public async Task Controllers_are_added_and_removed_as_voters()
    {
        await using var quorum = await TestCluster.StartVotersAsync(1, isDynamic: true);
        TestBroker second = quorum.Prepare();
        await second.RunAsync();
        DescribeQuorumResponse.ReplicaState joining = await ObserverAsync(quorum.Brokers[0], 2);
        using TestClient client = await second.ConnectAsync();
        AddRaftVoterRequest add = new()
        {
            ClusterId = quorum.ClusterId,
            TimeoutMs = 10_000,
            VoterId = 2,
            VoterDirectoryId = joining.ReplicaDirectoryId,
            Listeners = [new() { Name = "CONTROLLER", Host = "127.0.0.1", Port = (ushort)second.Server.Endpoints["CONTROLLER"].Port }],
        };
        Assert.Equal(ErrorCode.None, (await client.CallAsync(add, 1)).ErrorCode);
        Assert.Equal([1, 2], (await DescribeAsync(second)).CurrentVoters.Select(static voter => voter.ReplicaId));
        Assert.Equal(ErrorCode.DuplicateVoter, (await client.CallAsync(add, 1)).ErrorCode);
        add.ClusterId = "another";
        Assert.Equal(ErrorCode.InconsistentClusterId, (await client.CallAsync(add, 1)).ErrorCode);
        await second.CreateTopicAsync("of-two");
        Assert.Equal(ErrorCode.InvalidRequest, await UnregisterAsync(client, 2));

        DescribeQuorumResponse.ReplicaState first = (await DescribeAsync(second)).CurrentVoters[0];
        RemoveRaftVoterRequest remove = new() { ClusterId = quorum.ClusterId, VoterId = 1, VoterDirectoryId = first.ReplicaDirectoryId };
        // Not through the other node: it would retry if it learned of the leader's resignation before the response.
        using TestClient leaving = await quorum.Brokers[0].ConnectAsync();
        Assert.Equal(ErrorCode.None, (await leaving.CallAsync(remove, 0)).ErrorCode);
        await second.CreateTopicAsync("of-one");
        DescribeQuorumResponse.PartitionData alone = await DescribeAsync(second);
        Assert.Equal((2, 2), (alone.LeaderId, Assert.Single(alone.CurrentVoters).ReplicaId));
        Assert.Equal(ErrorCode.None, await UnregisterAsync(client, 1));
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_advertised_address_of_a_voter_is_recorded_and_described_only_if_it_is_reachable(bool isReachable)
    {
        using LineLog log = new();
        await using var quorum = await TestCluster.StartVotersAsync(1, isDynamic: true, loggers: log);
        string closed = $"127.0.0.1:{Ports.Next()}";

        // A voter reports its address once in a fetch timeout.
        Dictionary<string, string> properties = new() { ["controller.quorum.fetch.timeout.ms"] = "2000" };
        if (!isReachable) properties["advertised.listeners"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://{closed}";
        TestBroker second = quorum.Prepare(properties);
        await second.RunAsync();
        ushort port = (ushort)second.Server.Endpoints["CONTROLLER"].Port;
        AddRaftVoterRequest add = new()
        {
            ClusterId = quorum.ClusterId,
            TimeoutMs = 10_000,
            VoterId = 2,
            VoterDirectoryId = (await ObserverAsync(quorum.Brokers[0], 2)).ReplicaDirectoryId,
            Listeners = [new() { Name = "CONTROLLER", Host = "localhost", Port = port }],
        };
        using TestClient client = await quorum.Brokers[0].ConnectAsync();
        Assert.Equal(ErrorCode.None, (await client.CallAsync(add, 1)).ErrorCode);

        if (!isReachable) await log.FindAsync($"controller 2 at {closed}");
        await UntilAsync(
            async () => (await DescribeWithNodesAsync(quorum.Brokers[0])).Nodes.Single(static node => node.NodeId == 2).Listeners[0],
            listener => (listener.Host, listener.Port) == (isReachable ? "127.0.0.1" : "localhost", port));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Controllers_join_the_quorum_when_auto_join_is_enabled()
    {
        Dictionary<string, string> joins = new()
        {
            ["controller.quorum.auto.join.enable"] = "true",
            ["controller.quorum.fetch.timeout.ms"] = "6000",
        };
        await using var quorum = await TestCluster.StartVotersAsync(1, isDynamic: true, joins);
        await quorum.Prepare(joins).RunAsync();
        await quorum.Prepare(joins).RunAsync();
        await UntilAsync(async () => (await DescribeAsync(quorum.Brokers[0])).CurrentVoters.Length >= 3);
        await quorum.Brokers[2].CreateTopicAsync("of-three");
    }

    [Fact]
    public async Task A_node_that_joins_after_the_log_was_trimmed_fetches_the_snapshot()
    {
        Dictionary<string, string> trimmed = new()
        {
            ["metadata.log.max.record.bytes.between.snapshots"] = "2000",
            ["metadata.log.segment.bytes"] = "8388608",
            ["metadata.max.retention.bytes"] = "10",
            ["controller.quorum.fetch.snapshot.max.bytes"] = "300",
        };
        await using var quorum = await TestCluster.StartVotersAsync(1, isDynamic: true, trimmed);
        for (int index = 0; index < 60; index++) await quorum.Brokers[0].CreateTopicAsync($"topic-{index}");
        string log = Path.Combine(quorum.Brokers[0].Directory, "data", "__cluster_metadata-0");
        await UntilAsync(() => Directory.GetFiles(log, "00000000000000000000-*.checkpoint").Length == 0);

        TestBroker late = quorum.Prepare(trimmed);
        await late.RunAsync();
        using TestClient client = await late.ConnectAsync();
        MetadataResponse metadata = await client.CallAsync(new MetadataRequest { Topics = null }, 12);
        Assert.Equal(60, metadata.Topics.Length);
        string copy = Path.Combine(late.Directory, "data", "__cluster_metadata-0");
        Assert.Empty(Directory.GetFiles(copy, "00000000000000000000.log"));
        await late.RestartAsync();
        await late.CreateTopicAsync("after");
    }

    [Fact]
    public async Task Requests_from_unknown_nodes_neither_stop_a_node_nor_depose_the_leader()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: true);
        DescribeQuorumResponse.PartitionData before = await DescribeAsync(quorum.Brokers[0]);
        foreach (TestBroker node in quorum.Brokers)
        {
            using TestClient client = await TestClient.ConnectAsync(node.Server.Endpoints["CONTROLLER"].Port);
            foreach (int epoch in (int[])[int.MinValue, -1, 0, before.LeaderEpoch, before.LeaderEpoch + 1, int.MaxValue])
            {
                BeginQuorumEpochResponse begun = await client.CallAsync(
                    new BeginQuorumEpochRequest
                    {
                        ClusterId = quorum.ClusterId,
                        Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new() { LeaderId = 77, LeaderEpoch = epoch }] }],
                    }, 1);
                Assert.NotEqual(ErrorCode.None, begun.Topics[0].Partitions[0].ErrorCode);
                EndQuorumEpochResponse ended = await client.CallAsync(
                    new EndQuorumEpochRequest
                    {
                        ClusterId = quorum.ClusterId,
                        Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new() { LeaderId = 77, LeaderEpoch = epoch }] }],
                    }, 1);
                Assert.NotEqual(ErrorCode.None, ended.Topics[0].Partitions[0].ErrorCode);
            }

            Assert.Equal(ErrorCode.InvalidRequest, (await client.CallAsync(new BeginQuorumEpochRequest(), 1)).ErrorCode);
            Assert.Equal(ErrorCode.InvalidRequest, (await client.CallAsync(new EndQuorumEpochRequest(), 1)).ErrorCode);
            Assert.Equal(ErrorCode.InvalidRequest, (await client.CallAsync(new VoteRequest(), 2)).ErrorCode);
            Assert.Equal(ErrorCode.InvalidRequest, (await client.CallAsync(new FetchSnapshotRequest(), 1)).ErrorCode);
            Assert.Equal(
                ErrorCode.InconsistentClusterId,
                (await client.CallAsync(new VoteRequest { ClusterId = "another" }, 2)).ErrorCode);
            VoteResponse vote = await client.CallAsync(
                new VoteRequest
                {
                    ClusterId = quorum.ClusterId,
                    Topics =
                        [new()
                        {
                            TopicName = "__cluster_metadata",
                            Partitions =
                                [new() { ReplicaId = 2, ReplicaEpoch = int.MaxValue, LastOffset = long.MaxValue, LastOffsetEpoch = 5 }],
                        }],
                },
                2);
            Assert.Equal(ErrorCode.InvalidRequest, vote.Topics[0].Partitions[0].ErrorCode);
        }

        DescribeQuorumResponse.PartitionData after = await DescribeAsync(quorum.Brokers[0]);
        Assert.Equal((before.LeaderId, before.LeaderEpoch), (after.LeaderId, after.LeaderEpoch));
    }

    private static async Task<ErrorCode> UnregisterAsync(TestClient client, int id) =>
        (await client.CallAsync(new UnregisterControllerRequest { ControllerId = id }, 0)).ErrorCode;

    private static async Task<DescribeQuorumResponse.ReplicaState> ObserverAsync(TestBroker node, int id) => (await UntilAsync(
        async () => (await DescribeAsync(node)).Observers.FirstOrDefault(observer => observer.ReplicaId == id),
        static observer => observer is { LastCaughtUpTimestamp: > 0 }))!;

    private static async Task<DescribeQuorumResponse.PartitionData> DescribeAsync(TestBroker node) =>
        (await DescribeWithNodesAsync(node)).Topics[0].Partitions[0];

    private static async Task<DescribeQuorumResponse> DescribeWithNodesAsync(TestBroker node)
    {
        using TestClient client = await node.ConnectAsync();
        return await client.CallAsync(new DescribeQuorumRequest
        {
            Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new() { PartitionIndex = 0 }] }],
        }, 2);
    }
}
