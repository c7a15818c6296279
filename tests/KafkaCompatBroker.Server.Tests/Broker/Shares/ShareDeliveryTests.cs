using System.Text;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using static KafkaCompatBroker.Coordinators.SharedPartitions.Delivery.AcknowledgeType;

namespace KafkaCompatBroker.Broker.Tests.Shares;

/// <summary>The share group "g" reads the topic "t" on broker 1; broker 2 keeps its state.</summary>
public sealed class ShareDeliveryTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;
    private Uuid _topic;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(brokers: 2, new()
        {
            ["share.coordinator.cold.partition.snapshot.interval.ms"] = "50",
            ["share.coordinator.state.topic.prune.interval.ms"] = "50",
            ["share.coordinator.state.topic.compression.codec"] = "1",
            ["transaction.partition.verification.enable"] = "false",
        });
        await _cluster.CreateTopicAsync(TopicName.ShareGroupState, [[2]]);
        _topic = await _cluster.CreateTopicAsync("t", [[1]]);
        await InitializeStateAsync(_topic);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Acknowledgements_survive_coordinator_and_leader_changes_and_log_pruning()
    {
        await ProduceAsync("a", "b", "c");
        using ShareMember first = await MemberAsync("first");
        Assert.Equal("0-2x1", await first.FetchAsync());

        await _cluster.Brokers[1].Server.StopAsync();
        Task<ErrorCode> acknowledged = first.AcknowledgeAsync((0, 0, Release), (1, 1, Accept), (2, 2, Release));
        await _cluster.Brokers[1].RunAsync();
        Assert.Equal(ErrorCode.None, await acknowledged);
        await UntilAsync(() => FetchAsync(2, TopicName.ShareGroupState), static read => read.ErrorCode == ErrorCode.OffsetOutOfRange);
        foreach (TestBroker broker in _cluster.Brokers) await broker.RestartAsync();

        using ShareMember second = await MemberAsync("second");
        Assert.Equal("0-0x2 2-2x2", await UntilAsync(() => second.FetchAsync(), static got => got.Length > 0));
    }

    [Theory]
    [InlineData(1_000, ErrorCode.None)]
    [InlineData(1_001, ErrorCode.ShareSessionLimitReached)]
    public async Task A_session_holds_only_a_limited_number_of_partitions_that_do_not_exist(int unknown, ErrorCode expected)
    {
        ShareFetchRequest request = new() { GroupId = "g", MemberId = "m", MaxRecords = 1, Topics = [new() { TopicId = _topic }] };
        request.Topics[0].Partitions =
            [.. Enumerable.Range(0, unknown + 1).Select(static index => new ShareFetchRequest.FetchPartition { PartitionIndex = index })];

        Assert.Equal(expected, (await CallAsync(1, request, 2)).ErrorCode);
    }

    [Fact]
    public async Task Skipped_aborted_records_stay_skipped_when_the_group_switches_to_read_uncommitted()
    {
        await SetAsync(("share.isolation.level", "read_committed"));
        await _cluster.CreateTopicAsync("later", [[1]]);
        await ProduceAsync("a");
        using ShareMember first = await MemberAsync("first");
        Assert.Equal("0-0x1", await first.FetchAsync());
        await ProduceAsync(Batches.Transactional("aborted"), "tx");
        await CallAsync(
            1, new WriteTxnMarkersRequest { Markers = [new() { ProducerId = 1, Topics = [new() { Name = "t", PartitionIndexes = [0] }] }] },
            1);
        Assert.Equal("2-2x1", await first.FetchAsync());
        Assert.Equal(ErrorCode.None, await first.AcknowledgeAsync((0, 0, Release), (2, 2, Accept)));

        await SetAsync(("share.isolation.level", "read_uncommitted"));
        await _cluster.Brokers[0].RestartAsync();
        using ShareMember second = await MemberAsync("second");
        Assert.Equal("0-0x2", await UntilAsync(() => second.FetchAsync(), static got => got.Length > 0));
    }

    [Fact]
    public async Task Records_that_are_deleted_unread_do_not_stay_as_lag()
    {
        using ShareMember member = await MemberAsync("member");
        await ProduceAsync("a");
        Assert.Equal("0-0x1", await member.FetchAsync());
        await ProduceAsync("b", "c");
        await CallAsync(
            1, new DeleteRecordsRequest { TimeoutMs = 20_000, Topics = [new() { Name = "t", Partitions = [new() { Offset = 3 }] }] }, 2);

        Assert.Equal("", await member.FetchAsync(waitMs: 0));
        await UntilAsync(
            () => CallAsync(
                2, new ReadShareGroupStateSummaryRequest { GroupId = "g", Topics = [new() { TopicId = _topic, Partitions = [new()] }] }, 0),
            static response => response.Results[0].Partitions[0].StartOffset == 3);
    }

    [Fact]
    public async Task Invalid_acknowledgements_change_nothing_and_a_closed_connection_releases_its_records()
    {
        await ProduceAsync("a", new string('b', 100_000));
        await ProduceAsync(new string('c', 100_000));
        using ShareMember holder = await MemberAsync("holder"), other = await MemberAsync("other");
        Assert.Equal("0-2x1", await holder.FetchAsync());
        Assert.Equal("", await other.FetchAsync(waitMs: 0));

        Assert.Equal(ErrorCode.InvalidRecordState, await other.AcknowledgeAsync((0, 0, Accept)));
        Assert.Equal(ErrorCode.InvalidRequest, await holder.AcknowledgeAsync((2, 1, Accept)));
        Assert.Equal(ErrorCode.InvalidRequest, await holder.AcknowledgeAsync((0, 2, Accept), (1, 2, Reject)));
        Assert.Equal(ErrorCode.InvalidRequest, await holder.AcknowledgeAsync((0, 0, Accept), (1, long.MaxValue - 1, Accept)));
        Assert.Equal(ErrorCode.InvalidRequest, await holder.AcknowledgeAsync((long.MinValue, long.MaxValue, Accept)));

        Task<string> waiting = other.FetchAsync();
        holder.Dispose();
        Assert.Equal("0-2x2", await waiting);
    }

    [Fact]
    public async Task A_member_that_fetches_and_acknowledges_in_turn_reads_its_partitions_in_turn()
    {
        Uuid other = await _cluster.CreateTopicAsync("other", [[1]]);
        await InitializeStateAsync(other);
        await ProduceBothAsync();
        using ShareMember member = new(await _cluster.Brokers[0].ConnectAsync(), "m", _topic, other);
        // After this, the state of both partitions is loaded.
        Assert.Equal(["0-0x1", "0-1x1"], new[] { await member.FetchAsync(1), await member.FetchAsync(1) }.Order());
        await ProduceBothAsync();
        await ProduceBothAsync();

        string first = await member.FetchAsync(recordsMax: 1);
        await member.AcknowledgeAsync((0, 0, Accept));

        Assert.Equal(["1-1x1", "2-3x1"], new[] { first, await member.FetchAsync(recordsMax: 1) }.Order());

        async Task ProduceBothAsync()
        {
            await CallAsync(1, TestRequests.Produce("t", 0, Batches.Of("a"), acks: -1), 9);
            await CallAsync(1, TestRequests.Produce("other", 0, Batches.Of("b", "c"), acks: -1), 9);
        }
    }

    [Fact]
    public async Task Records_released_together_wake_as_many_members_as_they_can_serve()
    {
        await ProduceAsync("a");
        await ProduceAsync("b");
        using ShareMember holder = await MemberAsync("holder"), one = await MemberAsync("one"), other = await MemberAsync("other");
        Assert.Equal("0-0x1", await holder.FetchAsync(recordsMax: 1));
        Assert.Equal("1-1x1", await holder.FetchAsync(recordsMax: 1));
        Task<string[]> waiting = Task.WhenAll(one.FetchAsync(1, int.MaxValue), other.FetchAsync(1, int.MaxValue));

        await holder.AcknowledgeAsync((0, 1, Release));

        Assert.Equal(["0-0x2", "1-1x2"], (await waiting).Order());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Records_that_are_given_up_go_to_the_dead_letter_topic_with_their_values_where_those_fit(int broker)
    {
        await ConfigureAsync("dlq.t");
        await _cluster.CreateTopicAsync("dlq.t", [[broker]], ("errors.deadletterqueue.group.enable", "true"), ("max.message.bytes", "500"));
        await ProduceAsync("a", new string('b', 1_000), "c", "d");
        using ShareMember member = await MemberAsync("m");
        await member.FetchAsync();
        await member.AcknowledgeAsync((0, 1, Reject), (2, 2, Accept), (3, 3, Release));
        Assert.Equal("3-3x2", await member.FetchAsync());
        await member.AcknowledgeAsync((3, 3, Release));

        FetchResponse.PartitionData read = await UntilAsync(() => FetchAsync(broker, "dlq.t"), static read => read.HighWatermark == 3);

        Assert.Equal(
            [
                "a t 0 0 g 1 Offset rejected by client.",
                " t 0 1 g 1 Offset rejected by client.",
                "d t 0 3 g 2 Offset delivery count exceeded the threshold.",
            ],
            ValuesAndHeaders(read.Records!.Value.Span));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_copied_dead_letter_keeps_the_headers_that_fit_and_that_the_broker_does_not_write(bool copies)
    {
        await ConfigureAsync("dlq.t");
        if (!copies) await SetAsync(("errors.deadletterqueue.copy.record.enable", "false"));
        await _cluster.CreateTopicAsync("dlq.t", [[1]], ("errors.deadletterqueue.group.enable", "true"), ("max.message.bytes", "700"));
        await _cluster.UntilAgreedAsync();
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        RecordHeader[][] headers =
        [
            [Header("trace", "1"), Header("trace", "2"), Header("empty", ""), new("null", null)],
            [Header("__dlq.errors.topic", "earlier"), Header("__dlq.errors.topic", "earliest"), Header("__dlq.errors.other", "3")],
            [Header("large", new string('x', 600))],

            // These fit only if their lengths are forgotten.
            [.. Enumerable.Repeat(Header("", ""), 260)],
        ];
        foreach (RecordHeader[] own in headers) batch.Append(0, null, "v"u8.ToArray(), own);
        await ProduceAsync(batch.Build(), transactionalId: null);
        using ShareMember member = await MemberAsync("m");
        await member.FetchAsync();
        await member.AcknowledgeAsync((0, 3, Reject));

        FetchResponse.PartitionData read = await UntilAsync(() => FetchAsync(1, "dlq.t"), static read => read.HighWatermark == 4);

        string[] copied = copies ? ["v 1 2  (null)", "v 3", "", ""] : ["", "", "", ""];
        Assert.Equal(
            copied.Select(static (own, offset) => $"{own} t 0 {offset} g 1 Offset rejected by client."),
            ValuesAndHeaders(read.Records!.Value.Span));

        static RecordHeader Header(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));
    }

    [Theory]
    [InlineData("dlq.t", "false")]
    [InlineData("orders", "true")]
    public async Task A_topic_not_enabled_as_a_dead_letter_queue_gets_no_records_and_blocks_nothing(string name, string isMeant)
    {
        await ConfigureAsync(name);
        await _cluster.CreateTopicAsync(name, [[1]], ("errors.deadletterqueue.group.enable", isMeant));
        await ProduceAsync("a");
        using ShareMember member = await MemberAsync("m");
        await member.FetchAsync();
        await member.AcknowledgeAsync((0, 0, Reject));

        await UntilAsync(
            () => CallAsync(
                2, new ReadShareGroupStateSummaryRequest { GroupId = "g", Topics = [new() { TopicId = _topic, Partitions = [new()] }] }, 1),
            static response => response.Results[0].Partitions[0].StartOffset == 1);
        Assert.Equal(0, (await FetchAsync(1, name)).HighWatermark);
    }

    private static List<string> ValuesAndHeaders(ReadOnlySpan<byte> bytes)
    {
        List<string> records = [];
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            using RecordReader reader = new(batch);
            while (reader.MoveNext())
            {
                records.Add(Encoding.UTF8.GetString(reader.Current.Value));
                foreach (var header in reader.Current.Headers)
                {
                    records[^1] += " " + (header.HasValue ? Encoding.UTF8.GetString(header.Value) : "(null)");
                }
            }
        }

        return records;
    }

    // The coordinator may still be loading.
    private async Task InitializeStateAsync(Uuid topic) => await UntilAsync(
        () => CallAsync(
            2, new InitializeShareGroupStateRequest { GroupId = "g", Topics = [new() { TopicId = topic, Partitions = [new()] }] }, 0),
        static response => response.Results[0].Partitions[0].ErrorCode == ErrorCode.None);

    private async Task<ShareMember> MemberAsync(string id) => new(await _cluster.Brokers[0].ConnectAsync(), id, _topic);

    private Task<IncrementalAlterConfigsResponse> ConfigureAsync(string deadLetters) => SetAsync(
        ("errors.deadletterqueue.topic.name", deadLetters), ("errors.deadletterqueue.copy.record.enable", "true"),
        ("share.delivery.count.limit", "2"));

    private Task<IncrementalAlterConfigsResponse> SetAsync(params (string Name, string Value)[] configs) =>
        CallAsync(1, ConfigRequests.Alter(ConfigResourceType.Group, "g", [.. configs]), 1);

    private Task<ProduceResponse> ProduceAsync(params string[] values) => ProduceAsync(Batches.Of(values), transactionalId: null);

    private Task<ProduceResponse> ProduceAsync(byte[] batch, string? transactionalId) => CallAsync(
        1, TestRequests.Produce("t", 0, batch, acks: 1, transaction: transactionalId), 9);

    private async Task<FetchResponse.PartitionData> FetchAsync(int broker, string topic) => (await CallAsync(
        broker, new FetchRequest { Topics = [new() { Topic = topic, Partitions = [new() { PartitionMaxBytes = 100_000 }] }] }, 12))
        .Responses[0].Partitions[0];

    private async Task<TResponse> CallAsync<TResponse>(int broker, IRequestFor<TResponse> request, short version)
        where TResponse : IMessage<TResponse>
    {
        using TestClient client = await _cluster.Brokers[broker - 1].ConnectAsync();
        return await client.CallAsync(request, version);
    }
}
