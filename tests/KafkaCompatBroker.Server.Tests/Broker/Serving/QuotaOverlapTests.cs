using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Tests.Serving;

/// <summary>A client that sends requests without waiting for responses gets no more of any quota than one that waits.</summary>
public sealed class QuotaOverlapTests
{
    private const int Count = 5;
    private const double Tiny = 1e-12;

    [Theory]
    [InlineData(ApiKey.Produce, "producer_byte_rate")]
    [InlineData(ApiKey.Produce, "request_percentage")]
    [InlineData(ApiKey.Fetch, "request_percentage")]
    public async Task A_request_over_the_quota_mutes_its_connection_before_it_has_a_response(ApiKey api, string key)
    {
        TaskCompletionSource released = new();
        ConcurrentQueue<RequestContext> started = [];
        await using DispatcherFixture broker = Start(key, Tiny, started, released.Task);
        using RawClient client = broker.Connect();

        Send(client, api);

        await broker.UntilOfferedAsync(1);
        Assert.True(Assert.Single(broker.Connections).IsMuted);
        Assert.Single(started);
        released.SetResult();
        Assert.NotEqual(0, ReceiveThrottleMs(client, api));
    }

    [Theory]
    [InlineData(ApiKey.Produce, "producer_byte_rate")]
    [InlineData(ApiKey.Produce, "request_percentage")]
    [InlineData(ApiKey.Fetch, "request_percentage")]
    [InlineData(ApiKey.Fetch, "consumer_byte_rate")]
    public async Task Requests_within_the_quota_overlap(ApiKey api, string key)
    {
        TaskCompletionSource released = new();
        ConcurrentQueue<RequestContext> started = [];
        await using DispatcherFixture broker = Start(key, 1e9, started, released.Task);
        using RawClient client = broker.Connect();

        Send(client, api);

        await UntilAsync(() => started.Count == Count);
        released.SetResult();
        for (int at = 0; at < Count; at++) Assert.Equal(0, ReceiveThrottleMs(client, api));
    }

    [Fact]
    public async Task Of_the_fetches_that_wait_together_only_one_gets_a_batch_beyond_the_quota()
    {
        await using TestBroker node = await StartAsync("consumer_byte_rate", 1);
        using TestClient consumer = await node.ConnectAsync(), producer = await node.ConnectAsync();
        FetchRequest fetch = TestRequests.Fetch("orders", 0);
        (fetch.MinBytes, fetch.MaxWaitMs) = (1, 600_000);
        for (int at = 0; at < Count; at++) await consumer.SendAsync(fetch, 12);
        await UntilAsync(async () => (await node.ScrapeAsync())[WatchedNode.Waiting("Fetch")] == Count);

        await producer.CallAsync(TestRequests.Produce("orders", 0, Batches.Of("a")), 9);

        int served = 0;
        for (int at = 0; at < Count; at++) served += (await consumer.ReceiveAsync<FetchResponse>(ApiKey.Fetch, 12)).Responses.Length;
        Assert.Equal(1, served);
    }

    [Fact]
    public async Task No_topic_is_created_behind_one_that_exceeds_the_mutation_quota()
    {
        await using TestBroker node = await StartAsync("controller_mutation_rate", Tiny);
        using TestClient client = await node.ConnectAsync(), other = await node.ConnectAsync();

        // This version is never refused, so only the throttle holds it back.
        for (int at = 0; at < Count; at++) await client.SendAsync(TestRequests.CreateTopic($"t{at}", 1, 1), 5);

        Assert.NotEqual(0, (await client.ReceiveAsync<CreateTopicsResponse>(ApiKey.CreateTopics, 5)).ThrottleTimeMs);
        other.ClientId = "other";
        await other.CallAsync(TestRequests.CreateTopic("later", 1, 1), 5);
        MetadataResponse all = await other.CallAsync(new MetadataRequest { Topics = null }, 9);
        Assert.Equal(["t0"], all.Topics.Select(static topic => topic.Name).Where(static name => name![0] == 't'));
    }

    private static async Task<TestBroker> StartAsync(string key, double quota)
    {
        TestBroker node = await WatchedNode.StartAsync();
        using TestClient admin = await node.ConnectAsync();
        await admin.CallAsync(ConfigRequests.AlterQuotas([("client-id", admin.ClientId)], [(key, quota)]), 1);
        return node;
    }

    private static DispatcherFixture Start(string key, double quota, ConcurrentQueue<RequestContext> started, Task released)
    {
        HandlerTable table = new HandlerTable(ApiListeners.Broker, Authorizer.Off)
            .Add(new OverlappingHandler<ProduceRequest, ProduceResponse>((context, _) => WaitAsync<ProduceResponse>(context)))
            .Add(new OverlappingHandler<FetchRequest, FetchResponse>((context, _) => WaitAsync<FetchResponse>(context)));

        // The throttle of request time lasts for one window at most.
        DispatcherFixture broker = new(table, properties: new() { ["quota.window.size.seconds"] = "3600" });
        ImageSource images = new();
        images.Publish(new ClientQuotaRecord { Entity = [new() { EntityType = "user", EntityName = null }], Key = key, Value = quota });
        broker.Quotas.SubscribeTo(images.Publisher);
        return broker;

        async ValueTask<TResponse> WaitAsync<TResponse>(RequestContext context)
            where TResponse : IMessage, new()
        {
            started.Enqueue(context);
            await released;
            return new TResponse();
        }
    }

    private static void Send(RawClient client, ApiKey api)
    {
        for (int at = 0; at < Count; at++)
        {
            if (api == ApiKey.Produce) client.Send(new ProduceRequest { Acks = -1 }, 9, at);
            else client.Send(new FetchRequest(), 12, at);
        }
    }

    private static int ReceiveThrottleMs(RawClient client, ApiKey api) => api == ApiKey.Produce
        ? client.Receive<ProduceResponse>(api, 9).Response.ThrottleTimeMs
        : client.Receive<FetchResponse>(api, 12).Response.ThrottleTimeMs;
}
