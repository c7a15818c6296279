using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Tiering.Tests.TestPartition;

namespace KafkaCompatBroker.Tiering.Tests;

public sealed class ClusterTests : IDisposable
{
    private readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 12)]
    public async Task A_new_replica_copies_only_the_tail_and_then_leads_with_the_whole_log(bool skipsCopied, long localStart)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            2, new(_store.Properties) { ["follower.fetch.last.tiered.offset.enable"] = $"{skipsCopied}" });
        (TestPartition first, TestPartition second) = (new(cluster.Brokers[0]), new(cluster.Brokers[1]));
        await first.CreateAsync([1], ("local.retention.bytes", "2000000"));
        await first.ProduceAsync(0, 4);
        for (int offset = 4; offset < 13; offset++) await first.ProduceAsync(BatchAt(offset, new()));
        await first.UntilOffsetAsync(EarliestLocal, 4);
        await first.UntilOffsetAsync(LatestTiered, 11);
        int epoch = first.LeaderEpoch;

        await first.CallAsync(
            new AlterPartitionReassignmentsRequest { Topics = [new() { Name = first.Topic, Partitions = [new() { Replicas = [2] }] }] }, 0);

        await UntilAsync(async () => (await second.ListAsync(OffsetListing.Latest)).Offset == 13);
        Assert.Equal(localStart, (await second.ListAsync(EarliestLocal)).Offset);
        Assert.Equal((0, epoch), await second.ListAsync(OffsetListing.Earliest) is var start ? (start.Offset, start.LeaderEpoch) : default);
        Assert.Equal(ProducerId, Assert.Single(await second.ProducersAsync()));
        await second.AssertRecordsAsync(0, 13);
        await second.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, TopicNames = [first.Topic] }, 5);
        await UntilAsync(() => _store.Objects().Length == 0);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_partition_whose_records_have_expired_moves_while_the_store_is_down()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, _store.Properties);
        (TestPartition first, TestPartition second) = (new(cluster.Brokers[0]), new(cluster.Brokers[1]));
        await first.FillAsync([1]);
        await first.AlterAsync(("retention.ms", "1"));
        await first.UntilOffsetAsync(OffsetListing.Earliest, 13);
        await UntilAsync(() => _store.Objects("*.log").Length == 0);
        // The broker may still be copying or deleting the last segment, so the store has to go in one step.
        Directory.Move(_store.Path, _store.Path + ".gone");
        Directory.Delete(_store.Path + ".gone", recursive: true);

        await first.CallAsync(
            new AlterPartitionReassignmentsRequest { Topics = [new() { Name = first.Topic, Partitions = [new() { Replicas = [2] }] }] }, 0);

        await UntilAsync(async () => (await second.ListAsync(OffsetListing.Latest)).Offset == 13);
        Directory.CreateDirectory(_store.Path);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_wiped_follower_restores_itself_serves_remote_records_and_deletes_what_is_copied()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, _store.Properties);
        (TestPartition leader, TestPartition follower) = (new(cluster.Brokers[0]), new(cluster.Brokers[1]));
        await leader.CreateAsync([1, 2, 3]);
        await leader.ProduceAsync(0, 9);
        await leader.UntilOffsetAsync(EarliestLocal, 8);
        FetchResponse.PartitionData moved = await leader.FetchAsync(0, replicaId: 2);
        Assert.Equal((ErrorCode.OffsetMovedToTieredStorage, 9, 0), (moved.ErrorCode, moved.HighWatermark, moved.LogStartOffset));
        await follower.Broker.Server.StopAsync();
        Directory.Delete(Path.Combine(follower.Broker.Directory, "data", "tiered-0"), recursive: true);

        await follower.Broker.RunAsync();

        await follower.AssertRecordsAsync(0, 9);
        await leader.ProduceAsync(9, 13);
        await follower.UntilOffsetAsync(EarliestLocal, 12);
        await leader.Broker.Server.StopAsync();
        await follower.AssertRecordsAsync(0, 13);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task The_objects_of_a_topic_are_deleted_although_its_leader_and_the_leader_of_its_metadata_are_down()
    {
        // The killed broker stays the leader of both until its session expires.
        await using TestCluster cluster = await TestCluster.StartAsync(3, _store.PropertiesWith(
            ("rlmm.config.remote.log.metadata.topic.num.partitions", "1"), ("broker.early.fencing.enable", "false"),
            ("broker.session.timeout.ms", "9000")));
        (TestPartition leader, TestPartition other) = (new(cluster.Brokers[0]), new(cluster.Brokers[1]));
        await (leader with { Topic = RemoteLogRecords.Topic })
            .CreateAsync([1, 2, 3], ("remote.storage.enable", "false"), ("min.insync.replicas", "2"));
        await leader.FillAsync([1]);
        await leader.Broker.Server.KillAsync();

        await other.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, TopicNames = [leader.Topic] }, 5);

        await UntilAsync(() => _store.Objects().Length == 0);
    }

    [Fact]
    public async Task A_running_broker_with_tiered_storage_switched_off_keeps_a_tiered_replica_offline()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, _store.Properties);
        await using TestBroker plain = await TestBroker.StartAsync(
            new Dictionary<string, string>
            {
                ["process.roles"] = "broker",
                ["node.id"] = "2",
                ["listeners"] = "PLAINTEXT://127.0.0.1:0",
                ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{cluster.ControllerPort}",
            },
            clusterId: cluster.Controller.Server.ClusterId);

        await new TestPartition(cluster.Brokers[0]).CreateAsync([1, 2]);

        await UntilAsync(async () => (await new TestPartition(plain).FetchAsync(0)).ErrorCode == ErrorCode.KafkaStorageError);
        Assert.False(Directory.Exists(Path.Combine(plain.Directory, "data", "tiered-0")));
    }
}
