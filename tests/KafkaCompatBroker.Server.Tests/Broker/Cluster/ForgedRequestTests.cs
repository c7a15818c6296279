using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>Quorum requests that no correct node sends. Some of them terminate an Apache Kafka process.</summary>
public class ForgedRequestTests
{
    private const string Log = "__cluster_metadata";
    private const int Stranger = 77;

    private static readonly Uuid OtherDirectory = new(7, 7);

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Forged_requests_neither_stop_a_node_nor_change_the_quorum()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: true);
        await quorum.Brokers[0].CreateTopicAsync("before");
        DescribeQuorumResponse.PartitionData before = await DescribeAsync(quorum.Brokers[0]);
        foreach (TestBroker node in quorum.Brokers)
        {
            using TestClient client = await TestClient.ConnectAsync(node.Server.Endpoints["CONTROLLER"].Port);
            await SendVoteRequestsAsync(client, quorum.ClusterId, before);
            await SendSnapshotRequestsAsync(client, quorum.ClusterId, before.LeaderEpoch);
            await FollowAsync(client, quorum.ClusterId, before.LeaderEpoch);
            await SendVoterChangesAsync(client, quorum.ClusterId, before);
            await AssertClientListenerRefusesAsync(node, quorum.ClusterId);
        }

        DescribeQuorumResponse.PartitionData after = await DescribeAsync(quorum.Brokers[0]);
        Assert.Equal((before.LeaderId, before.LeaderEpoch), (after.LeaderId, after.LeaderEpoch));
        Assert.Equal(
            before.CurrentVoters.Select(static voter => voter.ReplicaDirectoryId),
            after.CurrentVoters.Select(static voter => voter.ReplicaDirectoryId));
        Assert.All(quorum.Brokers, static node => Assert.False(node.Server.Failure.IsCompleted));
        await quorum.Brokers[2].CreateTopicAsync("after");
    }

    private static async Task SendVoteRequestsAsync(TestClient client, string clusterId, DescribeQuorumResponse.PartitionData quorum)
    {
        foreach (bool isPreVote in (bool[])[false, true])
        {
            VoteResponse response = await client.CallAsync(
                new VoteRequest
                {
                    ClusterId = clusterId,
                    Topics =
                    [
                        new()
                        {
                            TopicName = Log,
                            Partitions =
                            [
                                new()
                                {
                                    ReplicaId = Stranger,
                                    ReplicaDirectoryId = OtherDirectory,
                                    ReplicaEpoch = quorum.LeaderEpoch + 1,
                                    LastOffset = long.MaxValue,
                                    LastOffsetEpoch = quorum.LeaderEpoch,
                                    PreVote = isPreVote,
                                },
                            ],
                        },
                    ],
                },
                2);
            Assert.False(response.Topics[0].Partitions[0].VoteGranted);
            Assert.Equal(quorum.LeaderEpoch, response.Topics[0].Partitions[0].LeaderEpoch);
        }

        VoteRequest.TopicData[] many =
            [.. Enumerable.Range(0, 50_000)
                .Select(static i => new VoteRequest.TopicData { TopicName = Log, Partitions = [new() { PartitionIndex = i }] })];
        Assert.Equal(
            ErrorCode.InvalidRequest,
            (await client.CallAsync(new VoteRequest { ClusterId = clusterId, Topics = many }, 2)).ErrorCode);
        foreach (int leader in quorum.CurrentVoters.Select(static voter => voter.ReplicaId).Where(id => id != quorum.LeaderId))
        {
            BeginQuorumEpochResponse begun = await client.CallAsync(
                new BeginQuorumEpochRequest
                {
                    ClusterId = clusterId,
                    Topics = [new() { TopicName = Log, Partitions = [new() { LeaderId = leader, LeaderEpoch = quorum.LeaderEpoch }] }],
                }, 1);
            Assert.NotEqual(ErrorCode.None, begun.Topics[0].Partitions[0].ErrorCode);
        }
    }

    private static async Task SendSnapshotRequestsAsync(TestClient client, string clusterId, int epoch)
    {
        FetchSnapshotRequest.TopicSnapshot[][] odd =
            [[], [new() { Name = Log }], [new() { Name = "other", Partitions = [new()] }],
                [new() { Name = Log, Partitions = [new() { Partition = 5 }] }]];
        foreach (FetchSnapshotRequest.TopicSnapshot[] topics in odd)
        {
            Assert.Equal(
                ErrorCode.InvalidRequest,
                (await client.CallAsync(new FetchSnapshotRequest { ClusterId = clusterId, Topics = topics }, 1)).ErrorCode);
        }

        foreach ((long offset, long position, int bytesMax) in ((long, long, int)[])[(-1, 0, 1), (long.MaxValue, 0, int.MaxValue),
            (0, -1, int.MinValue), (0, long.MaxValue, 0)])
        {
            FetchSnapshotResponse response = await client.CallAsync(
                new FetchSnapshotRequest
                {
                    ClusterId = clusterId,
                    ReplicaId = Stranger,
                    MaxBytes = bytesMax,
                    Topics =
                        [new() { Name = Log, Partitions = [new()
                        {
                            CurrentLeaderEpoch = epoch, Position = position, SnapshotId = new() { EndOffset = offset, Epoch = epoch },
                        }] }],
                },
                1);
            Assert.NotEqual(ErrorCode.None, response.Topics[0].Partitions[0].ErrorCode);
        }
    }

    private static async Task FollowAsync(TestClient client, string clusterId, int epoch)
    {
        foreach ((int ofLeader, long offset, int lastEpoch) in ((int, long, int)[])[(int.MaxValue, 0, 0), (-1, 0, 0), (epoch, -1, 0),
            (epoch, long.MinValue, epoch), (epoch, 5, int.MaxValue)])
        {
            FetchResponse response = await client.CallAsync(
                new FetchRequest
                {
                    ClusterId = clusterId,
                    MaxWaitMs = 0,
                    ReplicaState = new() { ReplicaId = Stranger },
                    Topics =
                        [new()
                        {
                            TopicId = Uuid.One,
                            Partitions = [new() { CurrentLeaderEpoch = ofLeader, FetchOffset = offset, LastFetchedEpoch = lastEpoch }],
                        }],
                },
                17);
            Assert.NotEqual(ErrorCode.None, response.Responses[0].Partitions[0].ErrorCode);
        }

        Assert.Equal(ErrorCode.InvalidRequest, (await client.CallAsync(new FetchRequest { ClusterId = clusterId }, 17)).ErrorCode);
        Assert.Equal(
            ErrorCode.InconsistentClusterId,
            (await client.CallAsync(new FetchRequest { ClusterId = "another" }, 17)).ErrorCode);
    }

    private static async Task SendVoterChangesAsync(TestClient client, string clusterId, DescribeQuorumResponse.PartitionData quorum)
    {
        UpdateRaftVoterRequest update = new()
        {
            ClusterId = clusterId,
            CurrentLeaderEpoch = quorum.LeaderEpoch,
            VoterId = Stranger,
            VoterDirectoryId = OtherDirectory,
            Listeners = [new() { Name = "CONTROLLER", Host = "stranger", Port = 1 }],
            KRaftVersionFeature = new() { MinSupportedVersion = 0, MaxSupportedVersion = 1 },
        };
        Assert.NotEqual(ErrorCode.None, (await client.CallAsync(update, 0)).ErrorCode);
        update.VoterId = quorum.LeaderId;
        Assert.NotEqual(ErrorCode.None, (await client.CallAsync(update, 0)).ErrorCode);
        RemoveRaftVoterRequest remove = new() { ClusterId = clusterId, VoterId = quorum.LeaderId, VoterDirectoryId = OtherDirectory };
        Assert.NotEqual(ErrorCode.None, (await client.CallAsync(remove, 0)).ErrorCode);
    }

    /// <summary>A client listener does not serve quorum requests: it closes the connection.</summary>
    private static async Task AssertClientListenerRefusesAsync(TestBroker node, string clusterId)
    {
        await RefusedAsync(new VoteRequest { ClusterId = clusterId }, 2);
        await RefusedAsync(new BeginQuorumEpochRequest { ClusterId = clusterId }, 1);
        await RefusedAsync(new EndQuorumEpochRequest { ClusterId = clusterId }, 1);
        await RefusedAsync(new FetchSnapshotRequest { ClusterId = clusterId }, 1);
        await RefusedAsync(new BrokerRegistrationRequest { ClusterId = clusterId, BrokerId = Stranger }, 4);

        async Task RefusedAsync<TResponse>(IRequestFor<TResponse> request, short version)
        {
            using TestClient client = await node.ConnectAsync();
            await client.SendAsync(request, version);
            Assert.True(await client.IsClosedByBrokerAsync());
        }
    }

    private static async Task<DescribeQuorumResponse.PartitionData> DescribeAsync(TestBroker node)
    {
        using TestClient client = await node.ConnectAsync();
        DescribeQuorumResponse response = await client.CallAsync(
            new DescribeQuorumRequest { Topics = [new() { TopicName = Log, Partitions = [new() { PartitionIndex = 0 }] }] }, 2);
        return response.Topics[0].Partitions[0];
    }
}
