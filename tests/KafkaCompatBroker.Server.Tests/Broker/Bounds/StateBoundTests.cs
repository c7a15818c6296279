using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

public sealed class StateBoundTests
{
    private const long StateBytes = 4 << 20;

    private static readonly string[] Protocols = ["classic", "consumer", "share", "streams"];
    private static readonly string LongName = new('n', 10_000);

    [Fact]
    public async Task Existing_offsets_stop_growing_and_can_still_be_committed()
    {
        await using TestBroker node = await StateClient.StartAsync(StateBytes);
        using TestClient client = await node.ConnectAsync();
        int count = await FillAsync(at => client.CommitOffsetAsync($"g{at}"), ErrorCode.PolicyViolation);
        await FillAsync(at => client.CommitOffsetAsync($"g{at}", metadataLength: 4_000), ErrorCode.OffsetMetadataTooLarge);
        Assert.Equal(2, (await node.ScrapeAsync())["""kafka_state_refused_total{kind="groups"}"""]);
        Assert.Equal(ErrorCode.None, await client.CommitOffsetAsync("g0", metadataLength: 4_000));
        Assert.Equal(ErrorCode.None, await client.CommitOffsetAsync($"g{count - 1}"));
        Assert.Equal(ErrorCode.None, await client.JoinAsync("consumer", "g1", "restarted"));
        Assert.Equal(ErrorCode.GroupMaxSizeReached, await client.JoinAsync("consumer", "g2", LongName));
    }

    [Fact]
    public async Task New_groups_are_refused_while_old_ones_work_also_after_a_restart_until_some_are_deleted()
    {
        await using TestBroker node = await StateClient.StartAsync(StateBytes);
        using TestClient before = await node.ConnectAsync();
        int count = await FillAsync(at => before.CommitOffsetAsync($"g{at}", metadataLength: 4_000), ErrorCode.PolicyViolation);
        Assert.Matches("groups take 9. % .* refused; ids that begin with 'g' .* client '.+' at 127.0.0.1", await WarningAsync(before));
        double usedBytes = await node.UsedBytesAsync("groups");

        await node.RestartAsync();
        using TestClient client = await node.ConnectAsync();
        await client.LoadGroupsAsync();

        Assert.Equal(usedBytes, await node.UsedBytesAsync("groups"));
        Assert.Matches("begin with 'g' hold 100 % of that. Delete", await WarningAsync(client));
        foreach (string protocol in Protocols) Assert.Equal(ErrorCode.GroupMaxSizeReached, await client.JoinAsync(protocol, "new", "m"));
        Assert.Equal(ErrorCode.None, await client.CommitOffsetAsync("g0", partition: 1));
        await client.CallAsync(new DeleteGroupsRequest { GroupsNames = [.. Enumerable.Range(0, count).Select(at => $"g{at}")] }, 2);
        Assert.Equal(0, await node.UsedBytesAsync("groups"));
        Assert.Equal(ErrorCode.None, await client.CommitOffsetAsync("new"));
        Assert.Equal("", await WarningAsync(client));
    }

    [Fact]
    public async Task Members_that_use_up_all_headroom_do_not_keep_an_old_group_from_consuming()
    {
        await using TestBroker node = await StateClient.StartAsync(StateBytes);
        using TestClient client = await node.ConnectAsync();
        for (int at = 0; at <= 20; at++) await client.CommitOffsetAsync($"g{at}");

        await FillAsync(at => client.JoinAsync("consumer", "large", LongName + at), ErrorCode.GroupMaxSizeReached);
        Assert.Equal(ErrorCode.None, await client.CommitOffsetAsync("g20", partition: 1));
        await FillAsync(at => client.JoinAsync("consumer", $"g{at % 20}", LongName + at), ErrorCode.GroupMaxSizeReached);

        Assert.Equal(ErrorCode.PolicyViolation, await client.CommitOffsetAsync("g20", partition: 2));
        Assert.Equal(ErrorCode.None, await client.CommitOffsetAsync("g20", partition: 1));
        Assert.Equal(ErrorCode.None, await client.JoinAsync("classic", "g20", "restarted"));
        Assert.Equal(ErrorCode.None, await client.JoinAsync("consumer", "large", LongName + 0));
    }

    [Fact]
    public async Task A_member_that_leaves_gives_its_memory_back()
    {
        await using TestBroker node = await StateClient.StartAsync(StateBytes);
        using TestClient client = await node.ConnectAsync();
        foreach (string protocol in Protocols) Assert.Equal(await VisitAsync(protocol, "first"), await VisitAsync(protocol, "second"));

        async Task<double> VisitAsync(string protocol, string member)
        {
            Assert.Equal(ErrorCode.None, await client.JoinAsync(protocol, protocol, member));
            Assert.Equal(ErrorCode.None, await client.LeaveAsync(protocol, protocol, member));
            return await node.UsedBytesAsync("groups");
        }
    }

    [Fact]
    public async Task New_producers_wait_while_known_ones_go_on_also_to_further_partitions()
    {
        await using TestBroker node = await StateClient.StartAsync(StateBytes);
        using TestClient client = await node.ConnectAsync();

        int count = await FillAsync(at => client.WriteAsync(producerId: at), ErrorCode.NotEnoughReplicas);

        Assert.Equal(ErrorCode.None, await client.WriteAsync(producerId: 0, sequence: 1));
        Assert.Equal(ErrorCode.None, await client.WriteAsync(producerId: 0, partition: 1));
        Assert.Equal(count + 1, (await node.ScrapeAsync())["kafka_server_replicamanager_produceridcount"]);
        Assert.Contains("refused; topics that begin with 'orders' hold 100 %", await WarningAsync(client), StringComparison.Ordinal);

        // A start does not know which of them are idle.
        await node.RestartAsync();
        using TestClient later = await node.ConnectAsync();
        await UntilAsync(() => later.WriteAsync(producerId: count), static error => error == ErrorCode.None);
    }

    [Fact]
    public async Task New_transactional_ids_are_refused_and_known_ones_are_not()
    {
        await using TestBroker node = await StateClient.StartAsync(StateBytes);
        using TestClient client = await node.ConnectAsync();

        await FillAsync(at => client.InitAsync(LongName + at), ErrorCode.PolicyViolation);

        double usedBytes = await node.UsedBytesAsync("transactional ids");
        Assert.Equal(ErrorCode.None, await client.InitAsync(LongName + 0));
        Assert.Equal(usedBytes, await node.UsedBytesAsync("transactional ids"));
    }

    [Theory]
    [InlineData(StateBytes, ErrorCode.PolicyViolation)]
    [InlineData(-1, ErrorCode.None)]
    public async Task The_controller_knows_the_bound_of_a_broker_unless_it_is_lifted(long stateBytes, ErrorCode expected)
    {
        await using TestBroker node = await StateClient.StartAsync(stateBytes);
        using TestClient client = await node.ConnectAsync();

        Assert.Equal(expected, await ValidateTopicAsync(client, 1_000));
    }

    [Fact]
    public void Room_is_reserved_for_shards_that_other_brokers_lead()
    {
        using ScratchDirectory home = new();
        using LogStore logs = LogStore.Open(new() { Directories = [home.Path] }, TimeProvider.System, NullLogger.Instance);
        StatePool pool = new(new StateMemoryConfig(900), logs, TimeProvider.System, NullLogger.Instance);
        pool.Groups.Assign(localId: 1, [(1, [1, 2]), (1, [1, 3]), (2, [2, 1]), (2, [2, 3])]);
        pool.Groups.AddShard(0, 1, 100);
        pool.Groups.AddShard(1, 1, 100);
        Assert.Equal((200, 600, 600), (pool.Groups.UsedBytes, pool.Groups.LimitBytes, pool.Producers.LimitBytes));

        pool.Groups.AddShard(1, -1, 100);
        Assert.Equal((100, 300, 600), (pool.Groups.UsedBytes, pool.Groups.LimitBytes, pool.Producers.LimitBytes));
    }

    [Fact]
    public async Task A_follower_counts_each_shard_once_whoever_leads_it_and_blames_no_group_of_its_own()
    {
        const long Large = 100 * 4096, Small = 4096;
        using ScratchDirectory home = new();
        using LogStore logs = LogStore.Open(new() { Directories = [home.Path] }, TimeProvider.System, NullLogger.Instance);
        StatePool[] pools =
            [.. Enumerable.Range(0, 3).Select(_ => new StatePool(new(StateBytes), logs, TimeProvider.System, NullLogger.Instance))];
        Lead(1, 1, 2);
        pools[1].Groups.AddShard(0, 1, Large);
        pools[1].Groups.AddShard(1, 1, Small);
        pools[2].Groups.AddShard(2, 1, Small);
        Assert.Equal((Large + Small, Large + (2 * Small)), (Fetch(leader: 1), Fetch(leader: 2)));
        Assert.Empty(pools[1].Groups.ReportTo(0, pools[0].Groups.DigestFor(1)));
        Assert.Contains("coordinated by other brokers", await pools[0].Groups.DescribeAsync(), StringComparison.Ordinal);

        Lead(2, 1, 2);
        Assert.Equal((Large + (2 * Small), Large + (2 * Small)), (Fetch(leader: 1), Fetch(leader: 2)));
        pools[1].Groups.AddShard(0, -1, Large);
        pools[2].Groups.AddShard(0, 1, Large);
        Assert.Equal((Large + (2 * Small), Large + (2 * Small)), (Fetch(leader: 2), Fetch(leader: 1)));

        pools[0].Groups.TakeReport(leader: 2, [], isReporting: false);
        Assert.Equal(Small, pools[0].Groups.CountedBytes);

        void Lead(params int[] leaders)
        {
            int[] all = [0, 1, 2];
            foreach (int id in all) pools[id].Groups.Assign(id, [.. leaders.Select(leader => (leader, all))]);
        }

        long Fetch(int leader)
        {
            pools[0].Groups.TakeReport(leader, pools[leader].Groups.ReportTo(0, pools[0].Groups.DigestFor(leader)), isReporting: true);
            return pools[0].Groups.CountedBytes;
        }
    }

    [Fact]
    public async Task A_broker_that_coordinates_nothing_reserves_room_for_the_groups_that_it_replicates()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, new() { ["state.memory.bytes"] = $"{StateBytes}" });
        (TestBroker leader, TestBroker follower) = (cluster.Brokers[0], cluster.Brokers[1]);
        await cluster.CreateTopicAsync("__consumer_offsets", [[leader.Server.NodeId, follower.Server.NodeId]]);
        await cluster.CreateTopicAsync("orders", [[follower.Server.NodeId]]);
        using TestClient client = await leader.ConnectAsync(), producer = await follower.ConnectAsync();
        await UntilAsync(() => client.CommitOffsetAsync("first"), static error => error == ErrorCode.None);
        await FillAsync(at => client.CommitOffsetAsync($"g{at}", metadataLength: 4_000), ErrorCode.PolicyViolation);

        int count = await FillAsync(at => producer.WriteAsync(producerId: at), ErrorCode.NotEnoughReplicas);

        Assert.InRange(count * ProducerMemory.EntryBytes, 0.02 * StateBytes, 0.1 * StateBytes);
    }

    [Fact]
    public async Task One_kind_can_fill_the_pool_and_the_others_keep_a_reserve()
    {
        await using TestBroker node = await StateClient.StartAsync(StateBytes);
        using TestClient client = await node.ConnectAsync();

        await FillAsync(at => client.InitAsync(LongName + at), ErrorCode.PolicyViolation);
        Assert.InRange(await node.UsedBytesAsync("transactional ids"), 0.9 * StateBytes, StateBytes);

        await FillAsync(at => client.CommitOffsetAsync($"g{at}", metadataLength: 4_000), ErrorCode.PolicyViolation);
        await FillAsync(at => client.WriteAsync(producerId: at), ErrorCode.NotEnoughReplicas);
        Assert.InRange(await node.UsedBytesAsync("producers"), 0.03 * StateBytes, 0.05 * StateBytes);
        Assert.Equal(ErrorCode.None, await client.WriteAsync(producerId: 0, partition: 1));
        Assert.Equal(ErrorCode.None, await client.CommitOffsetAsync("g0", partition: 1));
        await UntilAsync(() => ValidateTopicAsync(client, 100), static error => error == ErrorCode.PolicyViolation);
        Assert.Equal(ErrorCode.None, await ValidateTopicAsync(client, 10));
    }

    [Theory]
    [InlineData("")]
    [InlineData("1")]
    public async Task The_pool_is_resized_while_the_node_runs(string broker)
    {
        await using TestBroker node = await StateClient.StartAsync(StateBytes);
        using TestClient client = await node.ConnectAsync();
        int count = await FillAsync(at => client.InitAsync(LongName + at), ErrorCode.PolicyViolation);

        Assert.Equal(ErrorCode.InvalidRequest, await ResizeAsync(client, broker, "1000"));
        Assert.Equal(ErrorCode.None, await ResizeAsync(client, broker, $"{4 * StateBytes}"));
        await UntilAsync(() => ValidateTopicAsync(client, 1_000), static error => error == ErrorCode.None);
        for (int at = count; at < 2 * count; at++) Assert.Equal(ErrorCode.None, await client.InitAsync(LongName + at));

        Assert.Equal(ErrorCode.None, await ResizeAsync(client, broker, $"{StateBytes}"));
        await UntilAsync(() => ValidateTopicAsync(client, 1_000), static error => error == ErrorCode.PolicyViolation);
        Assert.Equal(ErrorCode.PolicyViolation, await client.InitAsync("new"));
        Assert.Equal(ErrorCode.None, await client.InitAsync(LongName + 0));
        Assert.Equal(ErrorCode.None, await client.CommitOffsetAsync("new"));
    }

    [Fact]
    public async Task A_leader_with_room_refuses_the_groups_that_its_follower_has_no_room_for_but_no_producer()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, new Dictionary<string, string>());
        (TestBroker leader, TestBroker follower) = (cluster.Brokers[0], cluster.Brokers[1]);
        await cluster.CreateTopicAsync("__consumer_offsets", [[1, 2]]);
        await cluster.CreateTopicAsync("orders", [[1, 2]]);
        using TestClient client = await leader.ConnectAsync(), admin = await follower.ConnectAsync();
        Assert.Equal(ErrorCode.None, await ResizeAsync(admin, "2", $"{StateBytes}"));
        await UntilAsync(() => client.CommitOffsetAsync("first"), static error => error == ErrorCode.None);

        await FillAsync(at => client.CommitOffsetAsync($"g{at}", metadataLength: 4_000), ErrorCode.PolicyViolation);

        for (int id = 0; id < StateBytes / 8 / ProducerMemory.EntryBytes; id++) Assert.Equal(ErrorCode.None, await client.WriteAsync(id));
        Assert.Equal(ErrorCode.None, await ResizeAsync(admin, "2", "-1"));
        await UntilAsync(() => client.CommitOffsetAsync("last"), static error => error == ErrorCode.None);
    }

    // Release 0.6.0 sends and obeys the bits 4 to 7, which stand for producers.
    [Fact]
    public void Refusals_of_producers_are_neither_sent_nor_obeyed_and_the_other_bits_keep_their_meaning()
    {
        using ScratchDirectory home = new();
        using LogStore logs = LogStore.Open(new() { Directories = [home.Path] }, TimeProvider.System, NullLogger.Instance);
        StatePool pool = new(new StateMemoryConfig(StateBytes), logs, TimeProvider.System, NullLogger.Instance);

        pool.Followers.Note(follower: 2, bits: 0x0FF0);
        Assert.True(pool.Producers.Admits(StateNeed.Newcomer) && pool.Producers.Admits(StateNeed.Growth));
        Assert.Equal((false, true), (pool.Groups.Admits(StateNeed.Newcomer), pool.TransactionalIds.Admits(StateNeed.Newcomer)));

        pool.Groups.Assign(localId: 1, [(1, [1, 2])]);
        pool.Groups.AddShard(0, 1, pool.CeilingBytes);
        Assert.False(pool.Producers.Admits(StateNeed.Newcomer));
        Assert.Equal(0x0100, pool.RefusedBits & 0xFFF0);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Expired_producers_that_a_new_replica_has_copied_lock_nobody_out_also_once_it_leads()
    {
        const int Count = (int)(StateBytes * 11 / 10 / ProducerMemory.EntryBytes);
        Dictionary<string, string> properties = new() { ["producer.id.expiration.check.interval.ms"] = $"{int.MaxValue}" };
        await using TestCluster cluster = await TestCluster.StartAsync(2, properties);
        await cluster.CreateTopicAsync("orders", [[1]]);
        using TestClient former = await cluster.Brokers[0].ConnectAsync(), added = await cluster.Brokers[1].ConnectAsync();
        Assert.Equal(ErrorCode.None, await ResizeAsync(added, "2", $"{StateBytes}"));
        for (int id = 0; id < Count; id++) Assert.Equal(ErrorCode.None, await former.WriteAsync(id, ageDays: 2));
        Assert.Equal(ErrorCode.None, await former.WriteAsync(producerId: Count));

        AlterPartitionReassignmentsRequest move = new() { Topics = [new() { Name = "orders", Partitions = [new() { Replicas = [2] }] }] };
        Assert.Equal(ErrorCode.None, (await former.CallAsync(move, 0)).ErrorCode);

        await UntilAsync(() => added.WriteAsync(producerId: Count + 1), static error => error == ErrorCode.None);
        Assert.Equal(ErrorCode.None, await added.WriteAsync(producerId: Count));
        ListOffsetsResponse end = await added.CallAsync(TestRequests.ListOffset("orders", 0), 5);
        Assert.Equal(Count + 2, end.Topics[0].Partitions[0].Offset);
    }

    private static async Task<ErrorCode> ResizeAsync(TestClient client, string broker, string value)
    {
        IncrementalAlterConfigsRequest.AlterableConfig change = new() { Name = "state.memory.bytes", Value = value };
        IncrementalAlterConfigsRequest request = new()
        {
            Resources = [new() { ResourceType = 4, ResourceName = broker, Configs = [change] }],
        };
        return (await client.CallAsync(request, 1)).Responses[0].ErrorCode;
    }

    private static async Task<ErrorCode> ValidateTopicAsync(TestClient client, int partitions)
    {
        CreateTopicsRequest request = TestRequests.CreateTopic("wide", partitions, 1);
        request.ValidateOnly = true;
        return (await client.CallAsync(request, 7)).Topics[0].ErrorCode;
    }

    private static async Task<int> FillAsync(Func<int, Task<ErrorCode>> create, ErrorCode refusal)
    {
        int count = 0;
        ErrorCode error;
        while ((error = await create(count)) == ErrorCode.None && count < 20_000) count++;
        Assert.Equal(refusal, error);
        Assert.NotEqual(0, count);
        return count;
    }

    private static async Task<string> WarningAsync(TestClient client) => string.Concat(
        (await client.CallAsync(new DescribeFindingsRequest(), 0)).Findings.Where(static finding => finding.Kind == "stateMemory")
            .SelectMany(static finding => finding.Details));
}
