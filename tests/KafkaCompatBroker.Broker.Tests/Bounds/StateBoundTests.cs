using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Protocol.Messages;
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
        Assert.Matches("groups take 10. % .* from client '.+' at 127.0.0.1", await WarningAsync(before));
        double usedBytes = await node.UsedBytesAsync("groups");

        await node.RestartAsync();
        using TestClient client = await node.ConnectAsync();
        await client.LoadGroupsAsync();

        Assert.Equal(usedBytes, await node.UsedBytesAsync("groups"));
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
        Assert.Contains("producers take 100 %", await WarningAsync(client), StringComparison.Ordinal);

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
        CreateTopicsRequest request = TestRequests.CreateTopic("wide", 1_000, 1);
        request.ValidateOnly = true;

        Assert.Equal(expected, (await client.CallAsync(request, 7)).Topics[0].ErrorCode);
    }

    [Fact]
    public void Room_is_reserved_for_shards_that_other_brokers_lead()
    {
        CoordinatorBound bound = new("groups", "", shareBytes: 900, TimeProvider.System, NullLogger.Instance) { ReplicaCount = 3 };
        bound.AddShard().Resize(100);
        CoordinatorBound.LoadedShard takenOver = bound.AddShard();
        takenOver.Resize(50);
        Assert.Equal((150, 600), (bound.UsedBytes, bound.LimitBytes));

        takenOver.Unload();

        Assert.Equal((100, 300), (bound.UsedBytes, bound.LimitBytes));
    }

    private static async Task<int> FillAsync(Func<int, Task<ErrorCode>> create, ErrorCode refusal)
    {
        int count = 0;
        ErrorCode error;
        while ((error = await create(count)) == ErrorCode.None && count < 5_000) count++;
        Assert.Equal(refusal, error);
        Assert.NotEqual(0, count);
        return count;
    }

    private static async Task<string> WarningAsync(TestClient client) => string.Concat(
        (await client.CallAsync(new DescribeFindingsRequest(), 0)).Findings.Where(static finding => finding.Kind == "stateMemory")
            .SelectMany(static finding => finding.Details));
}
