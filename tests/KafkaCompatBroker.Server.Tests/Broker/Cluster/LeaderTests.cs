using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>The leader's side of replication, with a fake follower that the test drives and the real controller.</summary>
public sealed class LeaderTests : IAsyncLifetime
{
    private const string Topic = "t";
    private const int FollowerId = 2;
    private const sbyte TopicResource = 2;
    private const sbyte BrokerResource = 4;

    private readonly LineLog _log = new();
    private TestBroker _node = null!;
    private TestClient _client = null!;
    private FakeFollower _follower = null!;
    private Uuid _topic;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _follower?.Dispose();
        _client?.Dispose();
        if (_node is not null) await _node.DisposeAsync();
    }

    [Fact]
    public async Task Produce_with_acks_all_waits_until_the_follower_fetches_past_the_records()
    {
        await StartAsync();
        Task<ProduceResponse.PartitionProduceResponse> produce = ProduceAsync(-1, "a", "b");
        FetchResponse.PartitionData first = await _follower.FetchAsync(_topic, 0, waitMs: 30_000);
        Assert.NotEqual(0, first.Records!.Value.Length);
        Assert.Equal(0, first.HighWatermark);
        Assert.False(produce.IsCompleted);
        await UntilAsync(() => _node.ScrapeAsync(), static all => all[WatchedNode.Waiting("Produce")] == 1);

        FetchResponse.PartitionData second = await _follower.FetchAsync(_topic, 2);

        Assert.Equal(2, second.HighWatermark);
        ProduceResponse.PartitionProduceResponse produced = await produce;
        Assert.Equal((ErrorCode.None, 0), (produced.ErrorCode, produced.BaseOffset));
    }

    [Fact]
    public async Task Silent_follower_leaves_the_ISR_and_rejoins_when_it_has_caught_up()
    {
        await StartAsync(lagMs: 300);
        ProduceResponse.PartitionProduceResponse produced = await ProduceAsync(-1, "a");
        Assert.Equal(ErrorCode.None, produced.ErrorCode);
        Assert.Equal("1", await UntilIsrAsync(1));
        Assert.Equal(ErrorCode.None, (await ProduceAsync(-1, "b")).ErrorCode);

        await _follower.FetchAsync(_topic, 0);
        Assert.Equal("1", await IsrAsync());

        Assert.Equal("1,2", await UntilIsrAsync(2, () => _follower.FetchAsync(_topic, 2)));
    }

    [Fact]
    public async Task Below_min_ISR_acks_all_is_refused_and_other_writes_stay_invisible()
    {
        await StartAsync(lagMs: 300, minInSync: 2);
        ProduceResponse.PartitionProduceResponse tooLate = await ProduceAsync(-1, 500, "a");
        Assert.Contains(
            tooLate.ErrorCode,
            (ErrorCode[])[ErrorCode.RequestTimedOut, ErrorCode.NotEnoughReplicasAfterAppend, ErrorCode.NotEnoughReplicas]);
        await UntilIsrAsync(1);

        Assert.Equal(ErrorCode.NotEnoughReplicas, (await ProduceAsync(-1, "b")).ErrorCode);
        ProduceResponse.PartitionProduceResponse weak = await ProduceAsync(1, "c");
        Assert.Equal(ErrorCode.None, weak.ErrorCode);
        Assert.Equal(0, await EndAsync());
        await UntilIsrAsync(2, () => _follower.FetchAsync(_topic, weak.BaseOffset + 1));

        Assert.Equal(weak.BaseOffset + 1, await EndAsync());
        await _log.FindAsync("Shrinking ISR from 1,2: ISR updated to 1 (under-min-isr)");
        await _log.FindAsync("Expanding ISR from 1: ISR updated to 1,2, ");
    }

    [Fact]
    public async Task Invalid_follower_fetches_do_not_advance_the_high_watermark()
    {
        await StartAsync();
        Assert.Equal(ErrorCode.None, (await ProduceAsync(1, "a", "b")).ErrorCode);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await _follower.FetchAsync(_topic, 2, brokerEpoch: _follower.Epoch - 1)).ErrorCode);
        Assert.Equal(ErrorCode.UnknownLeaderEpoch, (await _follower.FetchAsync(_topic, 2, replicaId: 9)).ErrorCode);
        Assert.Equal(ErrorCode.UnknownLeaderEpoch, (await _follower.FetchAsync(_topic, 2, leaderEpoch: 1)).ErrorCode);
        Assert.Equal(ErrorCode.OffsetOutOfRange, (await _follower.FetchAsync(_topic, 3)).ErrorCode);
        FetchResponse.PartitionData diverging = await _follower.FetchAsync(_topic, 7, lastEpoch: 0);
        Assert.Equal((ErrorCode.None, 0, 2), (diverging.ErrorCode, diverging.DivergingEpoch.Epoch, diverging.DivergingEpoch.EndOffset));
        Assert.Equal(0, await EndAsync());

        Assert.Equal(2, (await _follower.FetchAsync(_topic, 2, lastEpoch: 0)).HighWatermark);
    }

    [Fact]
    public async Task Fenced_broker_replicates_but_does_not_join_the_ISR()
    {
        await StartAsync();
        await _follower.HeartbeatAsync(wantsFence: true);
        Assert.Equal("1", await UntilIsrAsync(1));

        Assert.Equal(ErrorCode.None, (await _follower.FetchAsync(_topic, 0)).ErrorCode);
        Assert.Equal("1", await IsrAsync());
        await _follower.HeartbeatAsync();
        await _follower.FetchAsync(_topic, 0);

        Assert.Equal("1,2", await UntilIsrAsync(2));
    }

    [Fact]
    public async Task Deleted_records_are_gone_when_the_follower_has_deleted_them()
    {
        await StartAsync();
        await ProduceAsync(1, "a", "b", "c");
        await _follower.FetchAsync(_topic, 3);
        DeleteRecordsResponse.DeleteRecordsPartitionResult tooLate = await DeleteAsync(1, timeoutMs: 1);
        Assert.Equal(ErrorCode.RequestTimedOut, tooLate.ErrorCode);

        Task<DeleteRecordsResponse.DeleteRecordsPartitionResult> deletion = DeleteAsync(2, timeoutMs: 60_000);
        while (!deletion.IsCompleted)
        {
            FetchResponse.PartitionData response = await _follower.FetchAsync(_topic, 3, logStart: 0);
            await _follower.FetchAsync(_topic, 3, logStart: response.LogStartOffset);
        }

        Assert.Equal((ErrorCode.None, 2), ((await deletion).ErrorCode, (await deletion).LowWatermark));
    }

    [Fact]
    public async Task Replication_throttle_applies_only_to_lagging_followers()
    {
        await StartAsync();
        await ProduceAsync(1, "a");
        await ConfigureAsync(TopicResource, Topic, "leader.replication.throttled.replicas", "0:1");
        await ConfigureAsync(BrokerResource, "1", "leader.replication.throttled.rate", "0");
        Assert.NotEqual(0, Size(await _follower.FetchAsync(_topic, 0)));
        Assert.NotEqual(0, Size(await _follower.FetchAsync(_topic, 0)));

        await _follower.HeartbeatAsync(wantsFence: true);
        await UntilIsrAsync(1);
        Assert.Equal(0, Size(await _follower.FetchAsync(_topic, 0)));

        await ConfigureAsync(TopicResource, Topic, "leader.replication.throttled.replicas", "0:2,1:1");
        Assert.NotEqual(0, Size(await _follower.FetchAsync(_topic, 0)));
        await ConfigureAsync(TopicResource, Topic, "leader.replication.throttled.replicas", "*");
        Assert.Equal(0, Size(await _follower.FetchAsync(_topic, 0)));
        await ConfigureAsync(BrokerResource, "1", "leader.replication.throttled.rate", null);
        Assert.NotEqual(0, Size(await _follower.FetchAsync(_topic, 0)));
    }

    private static int Size(FetchResponse.PartitionData response)
    {
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return response.Records?.Length ?? 0;
    }

    private async Task ConfigureAsync(sbyte resourceType, string name, string property, string? value)
    {
        IncrementalAlterConfigsResponse response = await _client.CallAsync(
            ConfigRequests.Alter((ConfigResourceType)resourceType, name, [(property, value)]), 1);
        Assert.Equal(ErrorCode.None, response.Responses[0].ErrorCode);
    }

    [Fact]
    public async Task Consumer_is_sent_to_the_replica_in_its_rack_when_that_has_the_requested_offset()
    {
        await StartAsync();
        Task<ProduceResponse.PartitionProduceResponse> produce = ProduceAsync(-1, "a", "b");
        await _follower.FetchAsync(_topic, 0, waitMs: 30_000);
        await _follower.FetchAsync(_topic, 2);
        await produce;
        await ProduceAsync(1, "c");

        FetchResponse.PartitionData sentAway = await ReadAsync("rack-2", offset: 0);
        Assert.Equal((FollowerId, 2, 0), (sentAway.PreferredReadReplica, sentAway.HighWatermark, sentAway.Records!.Value.Length));
        Assert.Equal(FollowerId, (await ReadAsync("rack-2", offset: 2)).PreferredReadReplica);
        Assert.Equal(-1, (await ReadAsync("rack-2", offset: 3)).PreferredReadReplica);
        foreach (string rack in (string[])["rack-1", "rack-3", ""])
        {
            FetchResponse.PartitionData served = await ReadAsync(rack, offset: 0);
            Assert.Equal(-1, served.PreferredReadReplica);
            Assert.NotEqual(0, served.Records!.Value.Length);
        }
    }

    [Fact]
    public async Task Broker_without_a_replica_names_the_leader_to_a_consumer_with_a_rack_that_returns_after_an_error()
    {
        await StartAsync();
        _topic = (await _client.CallAsync(TestRequests.CreateTopic("moved", [[FollowerId]]), 7)).Topics[0].TopicId;
        await UntilAsync(() => ReadAsync("", offset: 5), static read => read.ErrorCode == ErrorCode.NotLeaderOrFollower);
        _client.Dispose();
        _client = await _node.ConnectAsync();

        // Only an error makes KafkaJS refresh its metadata, and it waits silently for a preferred replica that it does not know.
        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await ReadAsync("rack-1", offset: 5)).ErrorCode);
        foreach (int leaderEpoch in (int[])[-1, 0])
        {
            FetchResponse.PartitionData sentBack = await ReadAsync("rack-1", offset: 5, leaderEpoch);
            Assert.Equal((ErrorCode.None, FollowerId), (sentBack.ErrorCode, sentBack.PreferredReadReplica));
        }

        // The error makes a consumer that knows another leader refresh its metadata.
        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await ReadAsync("rack-1", offset: 5, leaderEpoch: 1)).ErrorCode);
    }

    private async Task<FetchResponse.PartitionData> ReadAsync(string rack, long offset, int leaderEpoch = -1)
    {
        FetchRequest.FetchPartition asked = new() { FetchOffset = offset, CurrentLeaderEpoch = leaderEpoch, PartitionMaxBytes = 1 << 20 };
        FetchResponse response = await _client.CallAsync(
            new FetchRequest
            {
                MaxBytes = 1 << 20,
                RackId = rack,
                Topics = [new() { TopicId = _topic, Partitions = [asked] }],
            },
            13);
        return response.Responses[0].Partitions[0];
    }

    private async Task StartAsync(int lagMs = 60_000, int minInSync = 1)
    {
        _node = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["broker.session.timeout.ms"] = "600000",
            ["replica.lag.time.max.ms"] = lagMs.ToString(System.Globalization.CultureInfo.InvariantCulture),
            ["replica.fetch.wait.max.ms"] = "100",
            ["broker.rack"] = "rack-1",
            ["replica.selector.class"] = "org.apache.kafka.common.replica.RackAwareReplicaSelector",
            ["replication.quota.window.size.seconds"] = "3600",
            ["http.listener"] = "127.0.0.1:0",
        }, _log);
        _client = await _node.ConnectAsync();
        _follower = await FakeFollower.StartAsync(FollowerId, _node);
        CreateTopicsResponse created = await _client.CallAsync(
            TestRequests.CreateTopic(Topic, [[1, FollowerId]], ("min.insync.replicas", $"{minInSync}")), 7);
        Assert.Equal(ErrorCode.None, created.Topics[0].ErrorCode);
        _topic = created.Topics[0].TopicId;
    }

    private Task<ProduceResponse.PartitionProduceResponse> ProduceAsync(short acks, params string[] values) =>
        ProduceAsync(acks, 30_000, values);

    private async Task<ProduceResponse.PartitionProduceResponse> ProduceAsync(short acks, int timeoutMs, params string[] values)
    {
        using TestClient producer = await _node.ConnectAsync();
        ProduceResponse response = await producer.CallAsync(
            TestRequests.Produce(Topic, 0, Batches.Of(values), acks, timeoutMs: timeoutMs), 9);
        return response.Responses[0].PartitionResponses[0];
    }

    private async Task<DeleteRecordsResponse.DeleteRecordsPartitionResult> DeleteAsync(long offset, int timeoutMs)
    {
        using TestClient client = await _node.ConnectAsync();
        DeleteRecordsResponse response = await client.CallAsync(
            new DeleteRecordsRequest { TimeoutMs = timeoutMs, Topics = [new() { Name = Topic, Partitions = [new() { Offset = offset }] }] },
            2);
        return response.Topics[0].Partitions[0];
    }

    private async Task<long> EndAsync()
    {
        ListOffsetsResponse response = await _client.CallAsync(TestRequests.ListOffset(Topic, 0), 7);
        return response.Topics[0].Partitions[0].Offset;
    }

    private async Task<string> IsrAsync()
    {
        MetadataResponse response = await _client.CallAsync(new MetadataRequest { Topics = [new() { Name = Topic }] }, 12);
        return string.Join(',', response.Topics[0].Partitions[0].IsrNodes.Order());
    }

    /// <param name="count">The expected size of the ISR.</param>
    /// <param name="fetch">Keeps a follower fetching that would otherwise lag.</param>
    private Task<string> UntilIsrAsync(int count, Func<Task>? fetch = null) => UntilAsync(
        async () =>
        {
            if (fetch is not null) await fetch();
            return await IsrAsync();
        },
        isr => isr.Split(',').Length == count);
}
