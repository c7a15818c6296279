using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class OperatingCallTests
{
    [Fact]
    public async Task Defaults_of_the_cluster_are_listed_before_they_are_set_and_can_be_changed()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        using Browser visitor = new(broker);
        var query = new { type = "DefaultBroker", filter = "balance.mode" };
        Assert.Equal(["manual"], await visitor.ListAsync("configs", "value", query));

        object[] configs = [new { name = "balance.mode", value = "repair" }, new { name = "min.insync.replicas", value = "2" }];
        await visitor.CallAsync("configs/set", new { query.type, configs });

        await UntilAsync(async () => await visitor.ListAsync("configs", "value", query) is ["repair"]);
        Assert.Empty(await visitor.ListAsync("configs", "name", new { query.type, filter = "node.id" }));
    }

    [Fact]
    public async Task A_shorter_default_retention_counts_the_messages_of_the_topics_that_take_it()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(("log.retention.ms", "-1")));
        using Browser visitor = new(broker);
        await broker.CreateTopicAsync("orders");
        await broker.CreateTopicAsync("kept", 1, ("retention.ms", "-1"));
        foreach (string topic in (string[])["orders", "kept"]) await broker.AppendAsync(topic, Batches.Of("a", "b"));

        object[] configs = [new { name = "log.retention.ms", value = "1000" }];
        Assert.Equal(2, (int)(await visitor.CallAsync("configs/loss", new { type = "DefaultBroker", configs }))["count"]!);
    }

    [Theory]
    [InlineData("retention.ms", "-1", "retention.ms", null, 2, false)]
    [InlineData("retention.ms", "-1", "retention.ms", "9000000000000", 0, false)]
    [InlineData("retention.ms", "-1", "segment.ms", "1000", 0, false)]
    [InlineData("retention.ms", "-1", "cleanup.policy", "compact", 0, true)]
    [InlineData("cleanup.policy", "compact", "cleanup.policy", "compact,delete", 2, false)]
    [InlineData("cleanup.policy", "compact", "cleanup.policy", null, 2, false)]
    [InlineData("cleanup.policy", "compact", "retention.ms", "1", 0, false)]
    public async Task A_change_is_judged_by_the_limits_that_are_then_in_force(
        string own, string ownValue, string name, string? value, int count, bool compacts)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(("log.retention.hours", "24")));
        using Browser visitor = new(broker);
        await broker.CreateTopicAsync("orders", 1, (own, ownValue));
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        for (int at = 0; at < 2; at++) batch.Append(Batches.TimestampMs, "key"u8.ToArray(), []);
        await broker.AppendAsync("orders", batch.Build());

        object[] configs = [new { name, value }];
        JsonNode loss = await visitor.CallAsync("configs/loss", new { type = "Topic", name = "orders", configs });

        Assert.Equal((count, compacts, null), ((int)loss["count"]!, (bool)loss["compacts"]!, (long?)loss["bytes"]));
    }

    [Fact]
    public async Task A_shorter_retention_counts_aborted_messages_too()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(LogWriting.Unverified));
        using Browser visitor = new(broker);
        await broker.CreateTopicAsync("orders", 1, ("retention.ms", "-1"));
        await broker.TransactAsync("orders", 1, commits: true, "a");
        await broker.TransactAsync("orders", 2, commits: false, "b", "c");

        object[] configs = [new { name = "retention.ms", value = "3600000" }];
        Assert.Equal(3, (int)(await visitor.CallAsync("configs/loss", new { type = "Topic", name = "orders", configs }))["count"]!);
    }

    [Theory]
    [InlineData(0, 20)]
    [InlineData(3, 14)]
    [InlineData(10, 0)]
    [InlineData(99, 0)]
    public async Task A_lower_size_limit_counts_the_messages_before_the_bytes_that_stay(int keptBatches, int count)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        using Browser visitor = new(broker);
        await broker.CreateTopicAsync("orders", 1, ("retention.ms", "-1"));
        for (int at = 0; at < 10; at++) await broker.AppendAsync("orders", Batches.Of("a", "b"));
        int batchBytes = Batches.Of("a", "b").Length;

        object[] configs = [new { name = "retention.bytes", value = keptBatches * batchBytes }];
        JsonNode loss = await visitor.CallAsync("configs/loss", new { type = "Topic", name = "orders", configs });

        Assert.Equal((count, count / 2 * batchBytes), ((int)loss["excessCount"]!, (int)loss["excessBytes"]!));
    }

    [Fact]
    public async Task A_new_subscription_replaces_one_of_the_same_name_only_if_that_is_confirmed()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        using Browser visitor = new(broker);
        Assert.Equal(200, await AddAsync("a", confirm: false));
        await UntilAsync(async () => await visitor.ListAsync("subscriptions", "name") is ["all"]);

        Assert.Equal(400, await AddAsync("b", confirm: false));
        Assert.Equal(200, await AddAsync("b", confirm: true));

        Task<int> AddAsync(string value, bool confirm) => visitor.StatusAsync(
            "configs/set",
            new { type = "ClientMetrics", name = "all", configs = new[] { new { name = "metrics", value } }, isNew = true, confirm });
    }

    [Fact]
    public async Task A_subject_says_whether_its_level_is_inherited()
    {
        await using TestBroker broker =
            await TestBroker.StartAsync(Browser.Properties(("schema.registry.listeners", "http://127.0.0.1:0")));
        using Browser visitor = new(broker);
        var schema = new { subject = "s", schemaType = "AVRO", schema = "\"int\""u8.ToArray() };
        await UntilAsync(async () => await visitor.StatusAsync("subjects/register", schema) == 200);

        foreach (string level in (string[])["GLOBAL", "BACKWARD", "GLOBAL"])
        {
            await visitor.CallAsync("subjects/level", new { subject = "s", level });
            JsonNode shown = await visitor.CallAsync("subject", new { subject = "s" });
            Assert.Equal(("BACKWARD", level == "GLOBAL"), ((string?)shown["level"], (bool)shown["isLevelInherited"]!));
        }
    }

    [Fact]
    public async Task Fewer_replicas_need_a_confirmation_and_the_overview_shows_a_drained_node()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, Browser.Properties(("balance.disk.percent", "100")));
        await cluster.CreateTopicAsync("orders", [[1, 2, 3]], ("min.insync.replicas", "2"));
        using Browser visitor = new(cluster.Brokers[0]);
        const string Factor = """{"operation":"ChangeReplicationFactor","topic":"orders","factor":""";
        const string Reassign = """{"topic":"orders","partition":0,"replicas":[{"id":1},{"id":2}]""";

        Assert.Contains("lower that first", (await visitor.PostAsync("nodes/alter", Factor + "1}")).Body);
        Assert.Contains("stops writes", (await visitor.PostAsync("nodes/alter", Factor + "2}")).Body);
        Assert.Contains("stops writes", (await visitor.PostAsync("partitions/reassign", Reassign + "}")).Body);
        Assert.Equal(200, (await visitor.PostAsync("nodes/alter", Factor + """2,"isDryRun":true}""")).Status);
        Assert.Equal(200, (await visitor.PostAsync("partitions/reassign", Reassign + ""","confirm":true}""")).Status);

        await UntilAsync(async () => await visitor.StatusAsync("nodes/alter", new { operation = "Drain", broker = 3 }) == 200);
        await UntilPassesAsync(async () => Assert.Equal(
            ["", "", "drained"], (await visitor.CallAsync("overview"))["brokers"]!.AsArray().Select(static row => $"{row!["drain"]}")));
    }

    [Fact]
    public async Task A_broker_shows_its_replicas_and_a_rule_its_own_refusal()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(("policy.keep.refuse", "delete-records")));
        using Browser visitor = new(broker);
        await broker.CreateTopicAsync("orders-eu", 2);
        await broker.CreateTopicAsync("orders-eu-old");

        await UntilAsync(async () => await visitor.ListAsync("broker/directories", "replicas", new { broker = 1 }) is ["3"]);
        Assert.Equal(["0", "1"], await visitor.ListAsync("broker/replicas", "partition", new { broker = 1, filter = "o*-eu" }));
        Assert.Contains("keep", (await visitor.PostAsync("records/delete", """{"topic":"orders-eu"}""")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_overview_has_the_findings_and_one_row_for_a_repeated_warning()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(), new LineLog());
        using Browser visitor = new(broker);
        await visitor.CallAsync("nodes/alter", new { operation = "Maintenance", broker = 1, acceptsUnavoidable = true });
        for (int attempt = 0; attempt < 3; attempt++)
        {
            using TestClient client = await broker.ConnectAsync();
            await client.SendRawAsync((byte[])[0, 0, 0, 1, 0]);
            await client.IsClosedByBrokerAsync();
        }

        await UntilPassesAsync(async () =>
        {
            JsonNode overview = await visitor.CallAsync("overview");
            JsonNode? problem = Assert.Single(overview["problems"]!.AsArray());
            Assert.Matches(@"^kafka-broker nodes resume 1 --bootstrap-server \S+:\d+$", $"{problem!["command"]}");
            Assert.True((bool)overview["brokers"]![0]!["isInMaintenance"]!);
            Assert.Contains(overview["warnings"]!.AsArray(), static line => (int)line!["count"]! == 3);
        });
    }
}
