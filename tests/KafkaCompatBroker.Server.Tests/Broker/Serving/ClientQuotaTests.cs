using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Serving;

/// <summary>Client quotas as clients see them: throttle times in responses, and connections that are muted for that long.</summary>
public sealed class ClientQuotaTests : OneBrokerTests
{
    private const short ProduceVersion = 9;
    private const short FetchVersion = 12;
    private const int WindowMs = 1000;

    // So little that a single request is throttled for longer than a test lasts.
    private const double Tiny = 1;

    private static readonly byte[] Records = Batches.Of(new string('x', 1000));

    [Fact]
    public async Task A_producer_over_its_quota_gets_the_throttle_time_at_once_and_is_muted()
    {
        await Broker.CreateTopicAsync("t");
        await AlterAsync("client-id", Client.ClientId, "producer_byte_rate", Tiny);

        ProduceResponse response = await ProduceAsync(acks: -1);
        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
        Assert.InRange(response.ThrottleTimeMs, 1_000_000, 1_300_000);
        await AssertMutedAsync();
        Assert.Equal(1, await EndOffsetAsync());
    }

    [Fact]
    public async Task A_throttle_ends()
    {
        await Broker.CreateTopicAsync("t");
        // Ten seconds' worth may come at once, with some of these bytes more.
        await AlterAsync("client-id", Client.ClientId, "producer_byte_rate", 100);
        ProduceResponse response = await ProduceAsync(acks: -1);
        Assert.InRange(response.ThrottleTimeMs, 1, 5000);
        Assert.Equal(ErrorCode.None, (await Client.CallAsync(new ApiVersionsRequest(), 0)).ErrorCode);
    }

    [Fact]
    public async Task A_producer_with_acks_0_over_its_quota_is_muted()
    {
        await Broker.CreateTopicAsync("t");
        await AlterAsync("client-id", Client.ClientId, "producer_byte_rate", Tiny);
        await SendProduceAsync(acks: 0);
        await AssertMutedAsync();
        // With acks=0 no response says when the record has been appended.
        await UntilAsync(async () => await EndOffsetAsync() == 1);
    }

    [Fact]
    public async Task A_consumer_of_a_backlog_leaves_room_for_another_under_the_same_quota()
    {
        await Broker.CreateTopicAsync("t");
        for (int count = 0; count < 20; count++) await ProduceAsync(acks: -1);
        await AlterAsync("user", "ANONYMOUS", "consumer_byte_rate", Records.Length);
        using TestClient other = await Broker.ConnectAsync();

        FetchResponse backlog = await FetchAsync(Client, sessionId: 0, epoch: -1);
        FetchResponse newest = await FetchAsync(other, sessionId: 0, epoch: -1, offset: await EndOffsetAsync() - 1);

        Assert.Equal((0, 0), (backlog.ThrottleTimeMs, newest.ThrottleTimeMs));
        Assert.Equal(5 * Records.Length, backlog.Responses[0].Partitions[0].Records!.Value.Length);
        Assert.Equal(Records.Length, newest.Responses[0].Partitions[0].Records!.Value.Length);
    }

    [Fact]
    public async Task A_consumer_gets_a_batch_beyond_its_quota_and_then_no_records_until_the_throttle_ends()
    {
        await Broker.CreateTopicAsync("t");
        await ProduceAsync(acks: -1);
        await AlterAsync("user", "ANONYMOUS", "consumer_byte_rate", Tiny);
        using TestClient first = await Broker.ConnectAsync();
        FetchResponse oversized = await FetchAsync(first, sessionId: 0, epoch: 0);
        Assert.Equal(Records.Length, oversized.Responses[0].Partitions[0].Records!.Value.Length);
        Assert.InRange(oversized.ThrottleTimeMs, 1_000_000, 1_300_000);

        FetchResponse throttled = await FetchAsync(Client, sessionId: 0, epoch: 0);
        Assert.InRange(throttled.ThrottleTimeMs, 900_000, 1_300_000);
        Assert.Equal(0, throttled.SessionId);
        Assert.Empty(throttled.Responses);
        await AssertMutedAsync();

        await AlterAsync("user", "ANONYMOUS", "consumer_byte_rate", null);
        using TestClient other = await Broker.ConnectAsync();
        FetchResponse fetched = await FetchAsync(other, sessionId: 0, epoch: 0);
        Assert.Equal(0, fetched.ThrottleTimeMs);
        Assert.True(fetched.Responses[0].Partitions[0].Records!.Value.Length > 0);
    }

    [Fact]
    public async Task A_throttled_fetch_leaves_its_session_as_it_was()
    {
        await Broker.CreateTopicAsync("t");
        FetchResponse opened = await FetchAsync(Client, sessionId: 0, epoch: 0);
        Assert.NotEqual(0, opened.SessionId);
        await ProduceAsync(acks: -1);
        await AlterAsync("client-id", Client.ClientId, "consumer_byte_rate", Tiny);
        using TestClient first = await Broker.ConnectAsync();
        await FetchAsync(first, sessionId: 0, epoch: -1);
        // There is nothing to read, but the high watermark has changed.
        FetchResponse throttled = await FetchAsync(Client, opened.SessionId, epoch: 1, offset: 1);
        Assert.Equal(opened.SessionId, throttled.SessionId);
        Assert.Empty(throttled.Responses);

        await AlterAsync("client-id", Client.ClientId, "consumer_byte_rate", null);
        using TestClient again = await Broker.ConnectAsync();
        FetchResponse fetched = await FetchAsync(again, opened.SessionId, epoch: 2);
        Assert.Equal(ErrorCode.None, fetched.ErrorCode);
        Assert.Equal(1, Assert.Single(fetched.Responses).Partitions[0].HighWatermark);
    }

    [Fact]
    public async Task Request_time_over_the_quota_throttles_any_request_for_a_window_at_most()
    {
        await AlterAsync("user", null, "request_percentage", 1e-9);
        Assert.Equal(WindowMs, (await Client.CallAsync(new MetadataRequest { Topics = [] }, 9)).ThrottleTimeMs);
        using TestClient admin = await Broker.ConnectAsync();
        Assert.Equal(WindowMs, (await admin.CallAsync(new ListGroupsRequest(), 4)).ThrottleTimeMs);
        using TestClient old = await Broker.ConnectAsync();
        Assert.Single((await old.CallAsync(new MetadataRequest { Topics = [] }, 0)).Brokers);
    }

    [Fact]
    public async Task Partition_mutations_over_the_quota_are_refused_in_versions_that_know_the_error()
    {
        await AlterAsync("user", "ANONYMOUS", "controller_mutation_rate", Tiny);
        CreateTopicsResponse created = await CreateAsync(Client, 7, ("a", 12), ("b", 1));
        Assert.Equal([ErrorCode.None, ErrorCode.ThrottlingQuotaExceeded], created.Topics.Select(topic => topic.ErrorCode));
        Assert.InRange(created.ThrottleTimeMs, 1, 2000);

        using TestClient old = await Broker.ConnectAsync();
        CreateTopicsResponse accepted = await CreateAsync(old, 5, ("c", 40));
        Assert.Equal(ErrorCode.None, accepted.Topics[0].ErrorCode);
        Assert.InRange(accepted.ThrottleTimeMs, 10_000, 42_000);

        using TestClient deleter = await Broker.ConnectAsync();
        DeleteTopicsResponse deleted = await deleter.CallAsync(
            new DeleteTopicsRequest { Topics = [new() { Name = "a" }], TimeoutMs = 1000 }, 6);
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, deleted.Responses[0].ErrorCode);
        Assert.InRange(deleted.ThrottleTimeMs, 10_000, 42_000);

        using TestClient grower = await Broker.ConnectAsync();
        CreatePartitionsResponse grown = await grower.CallAsync(
            new CreatePartitionsRequest { Topics = [new() { Name = "a", Count = 13, Assignments = null }], TimeoutMs = 1000 }, 3);
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, grown.Results[0].ErrorCode);
    }

    [Fact]
    public async Task A_broker_passes_on_the_throttle_of_the_controller()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        using TestClient client = await cluster.Brokers[0].ConnectAsync();
        using TestClient other = await cluster.Brokers[0].ConnectAsync();
        await AlterAsync(other, "client-id", client.ClientId, "controller_mutation_rate", Tiny);
        CreateTopicsResponse created = await CreateAsync(client, 7, ("a", 30), ("b", 1));
        Assert.Equal([ErrorCode.None, ErrorCode.ThrottlingQuotaExceeded], created.Topics.Select(topic => topic.ErrorCode));
        Assert.InRange(created.ThrottleTimeMs, 10_000, 20_000);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Auto_created_topics_count_against_the_quota_of_the_client(bool isForwarded)
    {
        await using TestCluster? cluster = isForwarded ? await TestCluster.StartAsync(1) : null;
        TestBroker broker = cluster?.Brokers[0] ?? Broker;
        using TestClient client = await broker.ConnectAsync();
        using TestClient other = await broker.ConnectAsync();
        other.ClientId = "other";
        await AlterAsync(other, "client-id", client.ClientId, "controller_mutation_rate", Tiny);
        await UseAsync(client, "first");
        await UntilAsync(async () => await UseAsync(other, "first", mayCreate: false) == ErrorCode.None);
        // That was one of eleven tokens.
        CreateTopicsResponse created = await CreateAsync(client, 7, ("a", 60));
        Assert.Equal(ErrorCode.None, created.Topics[0].ErrorCode);

        await UseAsync(client, "second");
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, await UseAsync(client, "second"));
        // Retries, because no other creation starts while the refused one is in flight.
        await UntilAsync(async () => await UseAsync(other, "second") == ErrorCode.None);
    }

    [Fact]
    public async Task A_client_without_a_quota_is_not_throttled_by_the_quotas_of_others()
    {
        await Broker.CreateTopicAsync("t");
        await AlterAsync("client-id", "somebody", "producer_byte_rate", Tiny);
        await AlterAsync("user", "somebody", "request_percentage", 1e-9);
        Assert.Equal(0, (await ProduceAsync(acks: 1)).ThrottleTimeMs);
        Assert.Equal(0, (await FetchAsync(Client, 0, -1)).ThrottleTimeMs);
    }

    /// <summary>
    /// Asserts that a request on the connection under test has no response after later requests on another connection have theirs.
    /// </summary>
    private async Task AssertMutedAsync()
    {
        await Client.SendAsync(new ApiVersionsRequest(), 0);
        Task<ApiVersionsResponse> response = Client.ReceiveAsync<ApiVersionsResponse>(ApiKey.ApiVersions, 0);
        using TestClient other = await Broker.ConnectAsync();
        other.ClientId = "other";
        for (int i = 0; i < 20; i++) await other.CallAsync(new ApiVersionsRequest(), 0);
        Assert.False(response.IsCompleted);
    }

    private static async Task<ErrorCode> UseAsync(TestClient client, string topic, bool mayCreate = true) =>
        (await client.CallAsync(
        new MetadataRequest { Topics = [new() { Name = topic }], AllowAutoTopicCreation = mayCreate }, 9)).Topics[0].ErrorCode;

    private async Task AlterAsync(string entityType, string? entityName, string key, double? value)
    {
        using TestClient admin = await Broker.ConnectAsync();
        await AlterAsync(admin, entityType, entityName, key, value);
    }

    private static async Task AlterAsync(TestClient admin, string entityType, string? entityName, string key, double? value)
    {
        AlterClientQuotasResponse altered = await admin.CallAsync(
            ConfigRequests.AlterQuotas([(entityType, entityName)], [(key, value)]), 1);
        Assert.Equal(ErrorCode.None, altered.Entries[0].ErrorCode);
    }

    private Task SendProduceAsync(short acks) => Client.SendAsync(Produce(acks), ProduceVersion);

    private Task<ProduceResponse> ProduceAsync(short acks) => Client.CallAsync(Produce(acks), ProduceVersion);

    private static ProduceRequest Produce(short acks) => TestRequests.Produce("t", 0, Records, acks);

    private static Task<FetchResponse> FetchAsync(TestClient client, int sessionId, int epoch, long? offset = null) =>
        client.CallAsync(
        new FetchRequest
        {
            MaxBytes = 1 << 20,
            SessionId = sessionId,
            SessionEpoch = epoch,
            Topics = epoch > 0 && offset is null ? []
                : [new() { Topic = "t", Partitions = [new() { Partition = 0, FetchOffset = offset ?? 0, PartitionMaxBytes = 1 << 20 }] }],
        },
        FetchVersion);

    private static Task<CreateTopicsResponse> CreateAsync(
        TestClient client, short version, params (string Name, int Partitions)[] topics) =>
        client.CallAsync(
            new CreateTopicsRequest
            {
                TimeoutMs = 10_000,
                Topics =
                    [.. topics.Select(topic => new CreateTopicsRequest.CreatableTopic
                    {
                        Name = topic.Name, NumPartitions = topic.Partitions, ReplicationFactor = 1,
                    })],
            },
            version);

    private async Task<long> EndOffsetAsync()
    {
        using TestClient other = await Broker.ConnectAsync();
        other.ClientId = "other";
        ListOffsetsResponse response = await other.CallAsync(TestRequests.ListOffset("t", 0), 5);
        return response.Topics[0].Partitions[0].Offset;
    }
}
