using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>What the console could not find out is marked, and does not look like a lower figure.</summary>
public sealed class PartialFigureTests
{
    [Fact]
    [Trait("Group", "Slow")]
    public async Task Without_a_coordinator_the_lag_is_partial_and_its_group_is_not_said_to_be_gone()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            2, Browser.Properties().Where(static pair => pair.Key != "offsets.topic.num.partitions").ToDictionary());
        await cluster.CreateTopicAsync("__consumer_offsets", [[2]], ("cleanup.policy", "compact"));
        await cluster.CreateTopicAsync("orders", [[1]], ("retention.ms", "-1"));
        await cluster.Brokers[0].AppendAsync("orders", Batches.Of("a", "b", "c"));
        await cluster.Brokers[1].CommitAsync("g", 1);
        using Browser browser = new(cluster.Brokers[0]);
        await UntilLagAsync(2, isPartial: false);

        await cluster.Brokers[1].Server.StopAsync();

        await UntilLagAsync(0, isPartial: true);
        Assert.True((bool)(await browser.CallAsync("groups"))["isPartial"]!);
        Assert.Equal(503, await browser.StatusAsync("group", new { group = "g" }));

        Task UntilLagAsync(int lag, bool isPartial) => UntilPassesAsync(async () =>
        {
            JsonNode overview = await browser.CallAsync("overview");
            Assert.Equal((lag, isPartial), ((int)overview["lag"]!, (bool)overview["isPartial"]!));
            Assert.Equal(isPartial ? null : lag, (double?)overview["stock"]!.AsArray()[^1]![2]);
        });
    }

    [Fact]
    public async Task The_figures_are_limited_until_the_user_may_see_every_topic()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Browser.Endpoint);
        await broker.CreateTopicAsync("orders");
        using Browser ann = new(broker);
        await ann.LogInAsync("ann");
        await broker.AllowAsync("User:ann", AclOperation.Describe, AclResourceType.Cluster, "kafka-cluster");
        Assert.True((bool)(await ann.CallAsync("overview"))["isLimited"]!);

        await broker.AllowAsync("User:ann", AclOperation.Describe, AclResourceType.Topic, "orders");

        await UntilAsync(async () => !(bool)(await ann.CallAsync("overview"))["isLimited"]!);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task The_overview_has_the_doctors_finding_about_different_properties()
    {
        await using TestCluster cluster = await TestCluster.StartVotersAsync(1, isDynamic: false, Browser.Properties());
        await cluster.Prepare(Browser.Properties(("log.retention.bytes", "1000"))).RunAsync();
        using Browser browser = new(cluster.Brokers[0]);

        await UntilPassesAsync(async () => Assert.Contains(
            "log.retention.bytes is -1 on node 1, but 1000 on node 2", $"{(await browser.CallAsync("overview"))["problems"]}"));
    }

    [Fact]
    public async Task A_check_without_a_host_names_the_ACLs_that_decide_otherwise_for_some()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Browser.Endpoint);
        using Browser root = new(broker);
        await root.LogInAsync("root");
        await root.CallAsync("acls/create", Access("*", "Allow"));
        await root.CallAsync("acls/create", Access("192.0.2.0/24", "Deny"));

        await UntilPassesAsync(async () =>
            Assert.Equal("192.0.2.0/24", $"{Assert.Single(await ExceptionsAsync(""))!["host"]}"));
        Assert.Empty(await ExceptionsAsync("198.51.100.1"));

        async Task<JsonArray> ExceptionsAsync(string host) => (await root.CallAsync(
            "acls/check", new { principal = "User:ann", host, operation = "Read", type = "Topic", name = "orders" }))["exceptions"]!
            .AsArray();

        static object Access(string host, string permission) =>
            new { principal = "User:ann", host, permission, operation = "Read", type = "Topic", name = "orders", pattern = "Literal" };
    }
}
