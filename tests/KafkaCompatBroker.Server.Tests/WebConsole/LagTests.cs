using System.Text.Json.Nodes;
using KafkaCompatBroker.Broker.Coordinators.Groups;
using KafkaCompatBroker.Broker.Tests.Serving;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>The console, our own metrics and the doctor agree on what a group has left to read.</summary>
public sealed class LagTests
{
    private const string Labels = """{consumergroup="g",topic="orders",partition="0"}""";

    [Fact]
    public async Task Markers_and_aborted_records_are_no_lag_even_where_the_coordinator_has_no_replica()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            2, Browser.Properties(LogWriting.Unverified).Where(static pair => pair.Key != "offsets.topic.num.partitions").ToDictionary());
        (TestBroker coordinator, TestBroker leader) = (cluster.Brokers[0], cluster.Brokers[1]);
        await cluster.CreateTopicAsync("__consumer_offsets", [[coordinator.Server.NodeId]], ("cleanup.policy", "compact"));
        await cluster.CreateTopicAsync("orders", [[leader.Server.NodeId]], ("retention.ms", "-1"));
        await leader.TransactAsync("orders", 1, commits: true, "a", "b");
        await leader.TransactAsync("orders", 2, commits: false, "c");
        await coordinator.CommitAsync("g", 2);
        await UntilLagAsync(coordinator, records: 0, isOld: false);
        Assert.Equal(3, (await coordinator.ScrapeAsync())["kafka_consumergroup_lag" + Labels]);

        await leader.TransactAsync("orders", 3, commits: null, "d");
        await UntilLagAsync(coordinator, records: 1, isOld: true);
        await leader.EndTransactionAsync("orders", 3, commits: false);
        await UntilLagAsync(coordinator, records: 0, isOld: false);
        await leader.AppendAsync("orders", Batches.Of("e"));
        await UntilLagAsync(coordinator, records: 1, isOld: true);
    }

    [Fact]
    public async Task Without_a_commit_all_records_are_lag_and_only_those_after_the_assignment_have_an_age()
    {
        await using TestBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await JoinAsync(client);
        await UntilLagAsync(broker, records: 3, isOld: false);
        Assert.DoesNotContain("kafka_consumergroup_lag" + Labels, (await broker.ScrapeAsync()).Keys);
        Assert.DoesNotContain("consumergroup_lag{", await broker.HttpRequestAsync("/metrics/cluster"), StringComparison.Ordinal);

        // Its timestamp is years old, but it has waited only since the assignment.
        await broker.AppendAsync("orders", Batches.Of("d"));
        await UntilLagAsync(broker, records: 4, isOld: true);
        Assert.Empty(await FindLaggingAsync(client));
        await JoinAsync(client, "second");
        await UntilLagAsync(broker, records: 4, isOld: true);
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    public async Task The_age_is_that_of_the_next_record_and_not_of_its_batch(CompressionType codec)
    {
        await using TestBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        RecordBatchBuilder batch = new(new RecordBatchOptions { Codec = codec });
        foreach (int second in Enumerable.Range(0, 100)) batch.Append(second * 1_000, null, []);
        await broker.AppendAsync("orders", batch.Build());

        FindUnreadRequest request = new() { Partitions = [new() { Topic = "orders", Offsets = [3, 13, 93], SinceMs = [-1, -1, -1] }] };
        FindUnreadResponse response = await client.CallAsync(request, 0);
        Assert.Equal([0, 10_000, 90_000], response.Partitions[0].Timestamps);
    }

    [Fact]
    public void A_topic_that_is_created_again_does_not_inherit_the_offset_of_the_first_assignment()
    {
        FirstAssignments assignments = new();
        GroupProgress group = new("g", GroupKind.Classic, "Stable", 1, []);
        assignments.Remember(group, new("orders", 0), new(new(1, 1), AtMs: 5, Offset: 100));

        Assert.Equal(100, assignments.Of(group, new("orders", 0), new(1, 1), wallClockMs: 9).Offset);
        Assert.Equal(-1, assignments.Of(group, new("orders", 0), new(2, 2), wallClockMs: 9).Offset);
    }

    [Fact]
    public async Task The_doctor_names_a_group_that_is_behind_while_it_has_members()
    {
        await using TestBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await broker.CommitAsync("g", 1);
        Assert.Empty(await FindLaggingAsync(client));
        await JoinAsync(client);
        await UntilPassesAsync(async () => Assert.StartsWith("group g: lag 2 in orders-0", Assert.Single(await FindLaggingAsync(client))));
    }

    [Fact]
    public async Task A_share_group_whose_member_never_fetches_is_named_until_it_has_finished_its_backlog()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(
            ("share.coordinator.state.topic.num.partitions", "1"), ("share.coordinator.state.topic.replication.factor", "1"),
            ("share.coordinator.state.topic.min.isr", "1")));
        var topicId = await broker.CreateTopicAsync("orders", 1, ("retention.ms", "-1"));
        await broker.AppendAsync("orders", Batches.Of("a", "b", "c"));
        using TestClient client = await broker.ConnectAsync();
        using Browser browser = new(broker);
        object[] configs = [new { name = "share.auto.offset.reset", value = "earliest" }];
        await browser.CallAsync("configs/set", new { type = "Group", name = "g", configs });
        await client.LoadGroupsAsync();
        ShareGroupHeartbeatRequest heartbeat = new() { GroupId = "g", MemberId = "m", SubscribedTopicNames = ["orders"] };
        await UntilAsync(async () =>
        {
            ShareGroupHeartbeatResponse response = await client.CallAsync(heartbeat, 1);
            heartbeat.MemberEpoch = response.MemberEpoch;
            return response.Assignment?.TopicPartitions is [_];
        });

        await UntilPassesAsync(async () => Assert.StartsWith("group g: lag 3 in orders-0", Assert.Single(await FindLaggingAsync(client))));
        Assert.Equal(["true"], await browser.ListAsync("groups", "isStuck"));

        using ShareMember member = new(await broker.ConnectAsync(), "m", topicId);
        await UntilAsync(async () => await member.FetchAsync(waitMs: 100) == "0-2x1");
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync((0, 2, AcknowledgeType.Accept)));
        await UntilPassesAsync(async () => Assert.Empty(await FindLaggingAsync(client)));

        // A change makes the console take a new snapshot.
        await browser.CallAsync("configs/set", new { type = "Group", name = "g", configs });
        await UntilAsync(async () => await browser.ListAsync("groups", "isStuck") is ["false"]);
    }

    [Theory]
    [InlineData(3, "false")]
    [InlineData(4, "true")]
    public async Task The_list_marks_a_commit_beyond_the_end_of_the_log(int offset, string isMarked)
    {
        await using TestBroker broker = await StartAsync();
        await broker.CommitAsync("g", offset);
        using Browser browser = new(broker);

        Assert.Equal([isMarked], await browser.ListAsync("groups", "isBeyondEnd"));
    }

    [Fact]
    public async Task The_doctor_does_not_name_a_topic_that_the_group_has_left()
    {
        await using TestBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await broker.CreateTopicAsync("invoices");
        await broker.CommitAsync("g", 1);
        await JoinAsync(client, topic: "invoices");

        await UntilPassesAsync(async () => Assert.Empty(await FindLaggingAsync(client)));
        await UntilLagAsync(broker, records: 2, isOld: true);
    }

    [Fact]
    public async Task An_offset_has_not_moved_when_it_is_committed_again()
    {
        await using TestBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        long first = await CommitAsync(1);
        await UntilAsync(() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() > first);
        Assert.Equal(first, await CommitAsync(1));
        Assert.True(await CommitAsync(2) > first);

        async Task<long> CommitAsync(long offset)
        {
            await broker.CommitAsync("g", offset);
            return (await client.CallAsync(new DescribeLagRequest(), 0)).Groups[0].Topics[0].Partitions[0].MovedMs;
        }
    }

    [Fact]
    public async Task A_long_aborted_transaction_is_skipped_over_several_requests()
    {
        await using TestBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        for (int sequence = 0; sequence < 6_000; sequence++)
        {
            RecordBatchOptions options = new() { ProducerId = 1, ProducerEpoch = 0, BaseSequence = sequence, IsTransactional = true };
            await client.CallAsync(TestRequests.Produce("orders", 0, Batches.Build(options, "x"), transaction: "t"), 9);
        }

        await broker.EndTransactionAsync("orders", 1, commits: false);
        FindUnreadRequest request = new() { Partitions = [new() { Topic = "orders", Offsets = [3], SinceMs = [-1] }] };
        FindUnreadResponse.PartitionData first = (await client.CallAsync(request, 0)).Partitions[0];
        Assert.Equal((5_003, -1), (first.NextOffsets[0], first.Timestamps[0]));
        FindUnreadResponse.PartitionData second = (await client.CallAsync(request, 0)).Partitions[0];
        Assert.Equal((6_004, 6_000), (second.NextOffsets[0], second.AbortedCounts[0]));
    }

    [Fact]
    public async Task A_user_sees_the_lag_only_of_groups_and_topics_that_it_may_describe()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(("offsets.topic.replication.factor", "1"));
        await broker.CreateTopicAsync("orders");
        await broker.CreateTopicAsync("secret");
        using TestClient root = await broker.ConnectAsync(), ann = await broker.ConnectAsync("CLIENTS");
        await ann.AuthenticateAsync(new PlainClient("ann", "secret"));
        await root.LoadGroupsAsync();
        foreach (string group in (string[])["g", "hidden"])
        {
            var topics = ((string[])["orders", "secret"])
                .Select(static name => new OffsetCommitRequest.OffsetCommitRequestTopic { Name = name, Partitions = [new()] });
            await root.CallAsync(new OffsetCommitRequest { GroupId = group, GenerationIdOrMemberEpoch = -1, Topics = [.. topics] }, 8);
        }

        await broker.AllowAsync("User:ann", AclOperation.Describe, AclResourceType.Group, "g");
        await broker.AllowAsync("User:ann", AclOperation.Describe, AclResourceType.Topic, "orders");
        DescribeLagResponse.GroupData seen = Assert.Single((await ann.CallAsync(new DescribeLagRequest(), 0)).Groups);
        Assert.Equal(("g", "orders"), (seen.GroupId, Assert.Single(seen.Topics).Name));
        FindUnreadRequest request = new() { Partitions = [new() { Topic = "secret" }, new() { Topic = "orders" }] };
        Assert.Equal(
            [ErrorCode.TopicAuthorizationFailed, ErrorCode.None],
            (await ann.CallAsync(request, 0)).Partitions.Select(static partition => partition.ErrorCode));
    }

    [Fact]
    public async Task A_measurement_is_charged_to_the_memory_for_requests_before_it_is_made()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        await broker.CreateTopicAsync("orders", 100);
        await using DispatcherFixture small = new(broker.Server.Handlers, new() { MessageMemoryBytesMax = 256 * 1024 });
        await broker.CommitAsync("first", new long[100]);
        using RawClient client = small.Connect();
        client.Send(new DescribeLagRequest(), 0, 1);
        Assert.NotEmpty(client.ReadFrame());

        // The response alone would still fit.
        for (int group = 0; group < 40; group++) await broker.CommitAsync($"g{group}", new long[100]);
        client.Send(new DescribeLagRequest(), 0, 2);

        Assert.True(client.IsClosedByServer());
        await UntilAsync(() => small.Lines.Any(line => line.Text.Contains("give the node more memory", StringComparison.Ordinal)));
    }

    private static async Task<TestBroker> StartAsync()
    {
        TestBroker broker = await TestBroker.StartAsync(Browser.Properties(LogWriting.Unverified));
        await broker.CreateTopicAsync("orders", 1, ("retention.ms", "-1"));
        await broker.AppendAsync("orders", Batches.Of("a", "b", "c"));
        return broker;
    }

    private static async Task JoinAsync(TestClient client, string member = "first", string topic = "orders")
    {
        await client.LoadGroupsAsync();
        ConsumerGroupHeartbeatRequest request = new()
        {
            GroupId = "g",
            MemberId = member,
            RebalanceTimeoutMs = 300_000,
            SubscribedTopicNames = [topic],
            TopicPartitions = [],
        };
        await UntilAsync(async () => (await client.CallAsync(request, 1)).ErrorCode == ErrorCode.None);
    }

    private static async Task<string[]> FindLaggingAsync(TestClient client) =>
    [
        .. (await client.CallAsync(new DescribeFindingsRequest(), 0)).Findings.Where(static finding => finding.Kind == "laggingGroup")
            .SelectMany(static finding => finding.Details),
    ];

    private static Task UntilLagAsync(TestBroker broker, int records, bool isOld) => UntilPassesAsync(async () =>
    {
        Dictionary<string, double> series = await broker.ScrapeAsync();
        Assert.Equal(records, Assert.Contains("kafka_consumer_lag_records" + Labels, series));
        Assert.Equal(isOld, Assert.Contains("kafka_consumer_lag_millis" + Labels, series) > 0);
        using Browser browser = new(broker);
        JsonNode group = (await browser.CallAsync("group", new { group = "g" }))["group"]!;
        Assert.Equal((records, isOld), ((int?)group["lag"] + (int?)group["olderLag"], (long?)group["lagMs"] > 0));
    });
}
