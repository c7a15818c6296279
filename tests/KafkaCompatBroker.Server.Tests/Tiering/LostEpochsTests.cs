using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Tiering.Tests.TestPartition;

namespace KafkaCompatBroker.Tiering.Tests;

public sealed class LostEpochsTests : IDisposable
{
    private const int FollowerId = 3;
    private const int ConsumerId = -1;

    private readonly TestStore _store = new();
    private int _firstEpoch;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_leader_tells_no_follower_where_an_epoch_ends_until_it_has_restored_its_remote_epochs()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            3, _store.PropertiesWith(("rlmm.config.remote.log.metadata.topic.num.partitions", "1")));
        TestPartition leader = new(cluster.Brokers[0]);
        TestBroker metadataLeader = cluster.Brokers[1];
        await (leader with { Topic = RemoteLogRecords.Topic }).CreateAsync([2], ("remote.storage.enable", "false"));
        await leader.CreateAsync([1, FollowerId]);
        await leader.ProduceAsync(0, 5);
        _firstEpoch = leader.LeaderEpoch;
        await cluster.Brokers[2].Server.StopAsync();
        await leader.Broker.RestartAsync();
        await leader.ProduceAsync(5, 13);
        await leader.UntilOffsetAsync(EarliestLocal, 12);
        await metadataLeader.Server.StopAsync();
        await leader.Broker.Server.StopAsync();
        File.Delete(Path.Combine(leader.Broker.Directory, "data", "tiered-0", "leader-epoch-checkpoint"));

        await leader.Broker.RunAsync();

        await UntilAsync(async () => (await FindEndOfFirstEpochAsync(leader, ConsumerId)).ErrorCode == ErrorCode.None);
        Assert.Equal(ErrorCode.UnknownLeaderEpoch, (await FetchAfterDivergedRecordsAsync(leader)).ErrorCode);
        Assert.Equal(ErrorCode.UnknownLeaderEpoch, (await FindEndOfFirstEpochAsync(leader, FollowerId)).ErrorCode);

        await metadataLeader.RunAsync();

        FetchResponse.PartitionData restored =
            await UntilAsync(() => FetchAfterDivergedRecordsAsync(leader), fetched => fetched.ErrorCode == ErrorCode.None);
        Assert.Equal(5, restored.DivergingEpoch.EndOffset);
        Assert.Equal(5, (await FindEndOfFirstEpochAsync(leader, FollowerId)).EndOffset);
    }

    private async Task<FetchResponse.PartitionData> FetchAfterDivergedRecordsAsync(TestPartition leader)
    {
        FetchRequest request = new()
        {
            ReplicaId = FollowerId,
            SessionEpoch = -1,
            Topics = [new() { Topic = leader.Topic, Partitions = [new() { FetchOffset = 15, LastFetchedEpoch = _firstEpoch }] }],
        };
        return (await leader.CallAsync(request, 12)).Responses[0].Partitions[0];
    }

    private async Task<OffsetForLeaderEpochResponse.EpochEndOffset> FindEndOfFirstEpochAsync(TestPartition leader, int replicaId)
    {
        OffsetForLeaderEpochRequest request =
            new() { ReplicaId = replicaId, Topics = [new() { Topic = leader.Topic, Partitions = [new() { LeaderEpoch = _firstEpoch }] }] };
        return (await leader.CallAsync(request, 4)).Topics[0].Partitions[0];
    }
}
