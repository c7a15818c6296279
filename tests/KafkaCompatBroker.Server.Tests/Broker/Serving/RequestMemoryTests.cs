using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Broker.Tests.Serving;

public sealed class RequestMemoryTests
{
    private const int BudgetBytes = 1024 * 1024;

    // A request for so many spends the budget, and is below the limit of one request.
    private const int ManyPartitions = 4_000;

    private static readonly NetworkOptions Small = new() { MessageMemoryBytesMax = BudgetBytes };

    private readonly ConcurrentQueue<int> _produced = [];
    private readonly TaskCompletionSource<ProduceResponse?> _replicated = new();
    private int _describedCount;

    [Fact]
    public async Task A_request_that_can_never_fit_is_refused_before_it_is_handled()
    {
        await using DispatcherFixture broker = Start();
        using RawClient client = broker.Connect();

        client.Send(Produce(3 * ManyPartitions), 3, 1);

        Assert.True(client.IsClosedByServer());
        Assert.Empty(_produced);
        await UntilAsync(() => broker.Lines.Any(line => line.Text.Contains("give the node more memory", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_response_that_can_never_fit_is_not_built_to_its_end()
    {
        await using DispatcherFixture broker = Start();
        using RawClient client = broker.Connect();

        client.Send(new DescribeGroupsRequest { Groups = [.. Enumerable.Repeat("g", 1000)] }, 0, 1);

        Assert.True(client.IsClosedByServer());
        Assert.InRange(_describedCount, 1, 30);
    }

    [Fact]
    public async Task Large_requests_wait_for_memory_in_order_while_small_ones_are_served()
    {
        await using DispatcherFixture broker = Start();
        using RawClient holder = broker.Connect(), producer = broker.Connect(), admin = broker.Connect();
        holder.Send(Produce(ManyPartitions), 3, 1);
        await broker.UntilOfferedAsync(1);
        MemoryQueue budget = broker.Connections.First().MessageMemory;

        producer.Send(Produce(ManyPartitions + 1), 3, 1);
        producer.Send(Produce(1), 3, 2);
        admin.Send(new DescribeGroupsRequest { Groups = ["g"] }, 0, 1);
        Assert.Single(admin.Receive<DescribeGroupsResponse>(ApiKey.DescribeGroups, 0).Response.Groups);
        admin.Send(new DescribeGroupsRequest { Groups = ["a", "b", "c", "d"] }, 0, 2);
        await broker.UntilOfferedAsync(5);
        Assert.Equal([ManyPartitions], _produced);

        _replicated.SetResult(new());
        DescribeGroupsResponse described = admin.Receive<DescribeGroupsResponse>(ApiKey.DescribeGroups, 0).Response;
        Assert.Equal(["a", "b", "c", "d"], described.Groups.Select(static group => group.GroupId));
        Assert.Equal(1, producer.Receive<ProduceResponse>(ApiKey.Produce, 3).CorrelationId);
        Assert.Equal(2, producer.Receive<ProduceResponse>(ApiKey.Produce, 3).CorrelationId);
        Assert.Equal([ManyPartitions, ManyPartitions + 1, 1], _produced);
        await UntilAsync(() => budget.UsedBytes == 0);
    }

    [Fact]
    public async Task A_follower_is_served_while_producers_hold_all_their_memory()
    {
        await using DispatcherFixture broker = Start();
        using RawClient holder = broker.Connect();
        holder.Send(Produce(ManyPartitions), 3, 1);
        await broker.UntilOfferedAsync(1);
        using NodeConnection follower = Follower(broker, threadName: null);
        FetchRequest.FetchPartition[] partitions = [.. Enumerable.Repeat(new FetchRequest.FetchPartition(), ManyPartitions / 2)];

        FetchResponse response =
            await follower.CallAsync(new FetchRequest { Topics = [new() { Partitions = partitions }] }, TimeSpan.FromSeconds(25));

        Assert.Single(response.Responses);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("fetcher")]
    public async Task A_follower_receives_a_large_response_when_another_has_released_its_memory(string? threadName)
    {
        await using DispatcherFixture broker = Start();
        using NodeConnection one = Follower(broker, threadName), other = Follower(broker, threadName);
        MemoryQueue budget = new(new(BudgetBytes));
        PooledFrame first = new(budget), second = new(budget);
        await one.CallAsync(new FetchRequest(), TimeSpan.FromMinutes(1), first);

        Task<FetchResponse> waiting = other.CallAsync(new FetchRequest(), TimeSpan.FromMinutes(1), second);
        await UntilAsync(() => budget.HasWaiters);
        Assert.False(waiting.IsCompleted);
        first.Release();

        Assert.Equal(BudgetBytes, (await waiting).Responses[0].Partitions[0].Records?.Length);
        second.Abandon();
        Assert.Equal(0, budget.UsedBytes);
    }

    private static NodeConnection Follower(DispatcherFixture broker, string? threadName) =>
        new(new("127.0.0.1", broker.Port), "broker-2-fetcher-0", NodeSecurity.None) { ThreadName = threadName };

    private static ProduceRequest Produce(int partitions) =>
        new() { TopicData = [new() { PartitionData = [.. Enumerable.Repeat(new ProduceRequest.PartitionProduceData(), partitions)] }] };

    private DispatcherFixture Start() => new(
        new HandlerTable(ApiListeners.Broker, Authorizer.Off)
            .Add(new InlineHandler<ApiVersionsRequest, ApiVersionsResponse>(static (_, _) =>
                new(new ApiVersionsResponse { ApiKeys = [ApiVersionRange.Stable(ApiKey.Fetch).Offer(ApiKey.Fetch)] })))
            .Add(new InlineHandler<FetchRequest, FetchResponse>(static (_, _) =>
                new(new FetchResponse { Responses = [new() { Partitions = [new() { Records = new byte[BudgetBytes] }] }] })))
            .Add(new InlineHandler<DescribeGroupsRequest, DescribeGroupsResponse>(async (context, request) => new()
            {
                Groups = await context.CollectAsync(request.Groups, DescribeAsync, static (group, version) => group.SizeOf(version)),
            }))
            .Add(new OverlappingHandler<ProduceRequest, ProduceResponse?>((_, request) =>
            {
                _produced.Enqueue(request.TopicData[0].PartitionData.Length);
                return new(_replicated.Task);
            })),
        Small);

    private Task<DescribeGroupsResponse.DescribedGroup> DescribeAsync(string id)
    {
        Interlocked.Increment(ref _describedCount);
        return Task.FromResult(new DescribeGroupsResponse.DescribedGroup { GroupId = id, ProtocolData = new('x', 30_000) });
    }
}
