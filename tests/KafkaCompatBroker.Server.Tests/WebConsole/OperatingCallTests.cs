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
