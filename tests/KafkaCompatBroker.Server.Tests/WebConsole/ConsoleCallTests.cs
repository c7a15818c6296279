using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.WebConsole.Api;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class ConsoleCallTests : IAsyncLifetime
{
    private TestBroker _broker = null!;
    private Browser _visitor = null!;
    private TestClient _client = null!;

    public async Task InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(Browser.Properties(
            ("group.initial.rebalance.delay.ms", "0"), ("share.coordinator.state.topic.num.partitions", "1"),
            ("share.coordinator.state.topic.replication.factor", "1"), ("share.coordinator.state.topic.min.isr", "1")));
        _visitor = new(_broker);
        _client = await _broker.ConnectAsync();
        await _broker.CreateTopicAsync("orders", 3, ("retention.ms", "-1"));
    }

    public async Task DisposeAsync()
    {
        _visitor.Dispose();
        _client.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Paging_from_any_place_gives_each_record_once()
    {
        List<string> all = await FillAsync(400);
        List<string> matching = all.FindAll(static value => value.Contains("ä1", StringComparison.Ordinal));

        Assert.Equal(all, await _visitor.ReadAsync("orders"));
        Assert.Equal(Enumerable.Reverse(all), await _visitor.ReadAsync("orders", "newest"));
        Assert.Equal(all[333..], await _visitor.ReadAsync("orders", "time", at: Batches.TimestampMs + 333));
        Assert.Empty(await _visitor.ReadAsync("orders", "time", at: Batches.TimestampMs + 400));
        Assert.Equal(400 - (3 * 7), (await _visitor.ReadAsync("orders", "offset", at: 7)).Count);
        Assert.Equal(matching, await _visitor.ReadAsync("orders", "oldest", "Ä1"));
        Assert.Equal(Enumerable.Reverse(matching), await _visitor.ReadAsync("orders", "newest", "Ä1"));
    }

    [Fact]
    public async Task A_large_record_is_searched_whole_listed_cut_and_read_whole()
    {
        // The word lies across the end of the first piece that is decoded.
        string value = new string('x', (16 * 1024) + 3) + "needle" + new string('y', 900_000);
        await _visitor.SendAsync("orders", value);
        Assert.Equal([value[..2048]], await _visitor.ReadAsync("orders", text: "needle"));
        JsonNode whole = await _visitor.CallAsync("record", new { topic = "orders", partition = 0, offset = 0 });
        Assert.Equal(Convert.ToBase64String(Encoding.UTF8.GetBytes(value)), $"{whole["value"]}");
        Assert.Null(whole["key"]);
    }

    [Theory]
    [InlineData("oldest")]
    [InlineData("newest")]
    public async Task A_search_that_meets_its_quota_keeps_how_far_it_came(string from)
    {
        for (int sent = 0; sent < 120; sent++) await _visitor.SendAsync("orders", new string('x', 10_000));
        // A rate is taken over ten seconds, so that some 1,000,000 bytes pass.
        await _visitor.CallAsync("quotas/set", new { entity = new[] { new { type = "user" } }, key = "consumer_byte_rate", value = 1e5 });
        Assert.InRange((int)(await _visitor.CallAsync("records", new { topic = "orders", from, text = "y" }))["left"]!, 1, 119);
    }

    [Fact]
    public async Task Following_gives_only_what_came_since()
    {
        await FillAsync(80);
        JsonNode step = await _visitor.CallAsync("records", new { topic = "orders", from = "live" });
        await _visitor.SendAsync("orders", "new", 2);
        step = await _visitor.CallAsync("records", new { topic = "orders", from = "live", cursor = step["cursor"] });
        Assert.Equal(["new"], Browser.ValuesOf(step));
    }

    [Fact]
    public async Task Topics_are_changed_sorted_and_filtered()
    {
        await _visitor.CallAsync("topics/create", new { topic = "audit" });
        await _visitor.CallAsync("topics/grow", new { topic = "audit", partitions = 4 });
        Assert.Equal(["orders", "audit"], await _visitor.ListAsync("topics", "name", new { sort = "partitions" }));
        Assert.Equal(["orders", "audit"], await _visitor.ListAsync("topics", "name", new { stars = new[] { new { topic = "orders" } } }));
        Assert.Equal(["audit"], await _visitor.ListAsync("topics", "name", new { filter = "DIT", page = 9 }));
        var reset = new { type = "Topic", name = "orders", configs = new[] { new { name = "retention.ms" } } };
        Assert.Contains("DynamicTopic", await _visitor.ListAsync("configs", "source", new { reset.type, reset.name }));
        await _visitor.CallAsync("configs/set", reset);
        Assert.DoesNotContain("DynamicTopic", await _visitor.ListAsync("configs", "source", new { reset.type, reset.name }));
        await _visitor.CallAsync("topics/delete", new { topic = "orders" });
        Assert.Equal(404, await _visitor.SendAsync("orders", "a"));
        Assert.Equal(["audit"], await _visitor.ListAsync("topics", "name"));
    }

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    [InlineData("share")]
    public async Task A_group_without_members_is_reset_as_planned(string type)
    {
        string group = "g \"<b>";
        await FillAsync(100);
        await _client.LoadGroupsAsync();
        await UntilAsync(() => JoinAsync(type, group), static error => error == ErrorCode.None);
        JsonNode plan = await PlanAsync("time", Batches.TimestampMs + 60);
        Assert.Equal(400, await _visitor.StatusAsync("offsets/set", new { group, offsets = plan }));
        JsonNode? member = Assert.Single((await _visitor.CallAsync("group", new { group }))["members"]!.AsArray())!["id"];
        if (type == "share") await JoinAsync(type, group, epoch: -1);
        else await _visitor.CallAsync("members/remove", new { group, member });

        await UntilAsync(() => _visitor.StatusAsync("offsets/set", new { group, offsets = plan }), static status => status == 200);
        JsonNode row = (await _visitor.CallAsync("groups"))["rows"]![0]!;
        Assert.Equal((group, type, 40), ($"{row["name"]}", $"{row["type"]}", (int)row["lag"]!));
        Assert.InRange((long)row["lagMs"]!, 1, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - Batches.TimestampMs);
        (string, long, int)[] plans = [("start", 0, 100), ("end", 0, 0), ("offset", 1, 97), ("shift", -1, 43), ("shift", long.MaxValue, 0)];
        foreach ((string to, long at, int lag) in plans)
        {
            Assert.Equal((to, lag), (to, (await PlanAsync(to, at)).AsArray().Sum(static node => (int)node!["lag"]!)));
        }

        await _visitor.CallAsync("groups/delete", new { group });
        Assert.Empty(await _visitor.ListAsync("groups", "name"));

        async Task<JsonNode> PlanAsync(string to, long at) =>
            (await _visitor.CallAsync("offsets/plan", new { group, topic = "orders", to, at }))["offsets"]!;
    }

    [Fact]
    public async Task Users_and_quotas_come_and_go()
    {
        var user = new { user = "ann", password = "secret", mechanism = "SCRAM-SHA-256" };
        object[] entity = [new { type = "user" }];
        await _visitor.CallAsync("users/set", user);
        await _visitor.CallAsync("quotas/set", new { entity, key = "producer_byte_rate", value = 1024 });
        Assert.Equal(["ann"], await _visitor.ListAsync("users", "user"));
        Assert.Equal(["1024"], await _visitor.ListAsync("quotas", "value"));
        await _visitor.CallAsync("users/delete", new { user.user });
        await _visitor.CallAsync("quotas/set", new { entity, key = "producer_byte_rate" });
        Assert.Empty(await _visitor.ListAsync("users", "user"));
        Assert.Empty(await _visitor.ListAsync("quotas", "value"));
    }

    [Fact]
    public async Task A_key_goes_where_the_records_of_the_topic_say_or_the_call_is_refused()
    {
        foreach (string key in (string[])["a", "b", "c"]) await SendAsync(key, partitioner: "Crc32");
        Assert.Equal((int)(System.IO.Hashing.Crc32.HashToUInt32("d"u8) % 3), (int)(await SendAsync("d"))["partition"]!);
        await _visitor.CallAsync("records/send", new { topic = "orders", key = "a"u8.ToArray(), value = "", partition = 1 });
        Assert.Equal(400, await _visitor.StatusAsync("records/send", new { topic = "orders", key = "d"u8.ToArray(), value = "" }));

        Task<JsonNode> SendAsync(string key, string? partitioner = null) =>
            _visitor.CallAsync("records/send", new { topic = "orders", key = Encoding.UTF8.GetBytes(key), value = "", partitioner });
    }

    [Fact]
    public async Task Bad_arguments_are_refused_and_never_a_failure_of_the_broker()
    {
        string[] names = ["name", "partition", "partitions", "offset", "at", "page", "text", "value", "key", "user", "password", "group"];
        string[] values = ["-1", "0", "9223372036854775807", "\"\"", "\"\\ud800\"", "{}", $"\"{new string('x', 40_000)}\""];
        (string, string)[] usual = [("topic", "\"orders\""), ("type", "\"Topic\"")];
        (string Name, string Json)[][] arguments =
        [
            [usual[0], ("cursor", "[1]"), ("configs", "[null]"), ("headers", "3")],
            .. values.Select(bad => usual.Concat(names.Select(name => (name, bad))).ToArray()),
        ];
        await FillAsync(10);
        foreach (string call in ApiCalls.Queries.Keys.Concat(ApiCalls.Changes.Keys).Append("login")
            .OrderBy(name => name == "topics/delete"))
        {
            // Only those that the call takes, since an unknown one would keep the others from being read.
            string[] taken = (ApiCalls.Queries.GetValueOrDefault(call) ?? ApiCalls.Changes.GetValueOrDefault(call))?.Takes.Split(' ')
                .Select(static path => path.Split('.')[0]).ToArray() ?? ["user", "password"];
            IEnumerable<string> bodies = arguments.Select(all =>
                $"{{{string.Join(',', all.Where(each => taken.Contains(each.Name)).Select(each => $"\"{each.Name}\":{each.Json}"))}}}");
            foreach (string body in bodies.Concat(["{", "[]", """{"a":1,"a":2}""", """{"\ud800":1}"""]))
            {
                Assert.True((await _visitor.PostAsync(call, body)).Status < 500, $"{call} {body[..Math.Min(body.Length, 80)]}");
            }
        }
    }

    [Fact]
    public void A_trend_keeps_an_hour_in_few_points()
    {
        JsonArray points = Enumerable.Range(0, 1801).Aggregate(Trend.Empty, static (trend, at) => trend.With(at * 4_000, 0, 0)).ToJson();
        Assert.Equal((75, 3_600_000), (points.Count, (long)points[0]![0]!));
    }

    private async Task<ErrorCode> JoinAsync(string type, string group, int epoch = 0) => type switch
    {
        "classic" => (await _client.CallAsync(
            new JoinGroupRequest { GroupId = group, SessionTimeoutMs = 300_000, ProtocolType = "p", Protocols = [new() { Name = "a" }] },
            0)).ErrorCode,
        "consumer" => (await _client.CallAsync(
            new ConsumerGroupHeartbeatRequest
            {
                GroupId = group,
                RebalanceTimeoutMs = 300_000,
                SubscribedTopicNames = ["orders"],
                TopicPartitions = [],
            }, 0)).ErrorCode,
        _ => (await _client.CallAsync(
            new ShareGroupHeartbeatRequest { GroupId = group, MemberId = "m", MemberEpoch = epoch, SubscribedTopicNames = ["other"] },
            1)).ErrorCode,
    };

    /// <summary>Records a millisecond apart, in batches of any length and codec; gives their values.</summary>
    private async Task<List<string>> FillAsync(int count)
    {
        Random random = new(1);
        List<string> values = [];
        for (int turn = 0; values.Count < count; turn++)
        {
            RecordBatchBuilder batch = new(new RecordBatchOptions { Codec = (CompressionType)random.Next(5) });
            for (int left = random.Next(1, 25); left > 0 && values.Count < count; left--)
            {
                values.Add($"ä{values.Count}".PadRight(random.Next(2_000)));
                batch.Append(Batches.TimestampMs + values.Count - 1, null, Encoding.UTF8.GetBytes(values[^1]));
            }

            ProduceRequest.PartitionProduceData data = new() { Index = turn % 3, Records = batch.Build() };
            await _client.CallAsync(
                new ProduceRequest { Acks = -1, TimeoutMs = 10_000, TopicData = [new() { Name = "orders", PartitionData = [data] }] }, 9);
        }

        return values;
    }
}
