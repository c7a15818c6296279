using System.Text.Json;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.Setup;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests.Nodes;

public sealed class ClusterConfigTests
{
    [Fact]
    public async Task A_shorter_retention_names_the_topics_that_follow_it_and_needs_consent()
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync();
        await cluster.Node.CreateTopicAsync("orders");
        await cluster.Node.CreateTopicAsync("own", 1, ("retention.ms", "5"), ("retention.bytes", "5"));
        await cluster.Node.CreateTopicAsync("prices", 1, ("cleanup.policy", "compact"));
        Assert.Contains("log.retention.ms=-1", (await cluster.RunAsync("cluster config log.retention.hours=-1")).Output);

        foreach (string change in (string[])["log.retention.minutes=1", "log.retention.bytes=9"])
        {
            CommandResult refused = await ToolRun.ToEndAsync(cluster.Line($"cluster config {change}"));
            Assert.Equal(1, refused.ExitCode);
            Assert.Contains("follow it: orders\n", refused.Output);
        }

        Assert.Contains(" retention.ms=-1 ", (await cluster.RunAsync("configs --describe --all --topic orders")).Output);
        await cluster.RunAsync("cluster config log.retention.minutes=1 --yes");
        Assert.Contains(" retention.ms=60000 ", (await cluster.RunAsync("configs --describe --all --topic orders")).Output);
    }

    [Fact]
    public async Task While_a_broker_is_down_only_a_shorter_retention_needs_consent()
    {
        await using TestCluster nodes = await TestCluster.StartAsync(2);
        CopiedCluster cluster = new(nodes.Brokers[0]);
        await nodes.CreateTopicAsync("orders", [[1, 2]], ("cleanup.policy", "compact,delete"));
        await nodes.Brokers[1].Server.StopAsync();
        await cluster.UntilShownAsync("cluster list-endpoints --include-fenced-brokers", " fenced");

        foreach (string name in (string[])["log.retention.ms", "log.cleaner.delete.retention.ms"])
        {
            CommandResult refused = await ToolRun.ToEndAsync(cluster.Line($"cluster config {name}=60000"));
            CommandResult raised = await ToolRun.ToEndAsync(cluster.Line($"cluster config {name}=2592000000"));

            Assert.Equal((1, 0), (refused.ExitCode, raised.ExitCode));
            Assert.Contains("Down: 2", raised.Output);
        }
    }

    [Theory]
    [InlineData("compact, delete", true)]
    [InlineData("compact", false)]
    [InlineData("${file:/etc/kafka/values:policy}", true)]
    public void A_policy_counts_as_deleting_unless_it_is_known_not_to(string policy, bool deletes)
    {
        Assert.Equal(deletes, ChangeRisk.Find(With("2"), With("1")) is not []);

        Func<string, string?> With(string ms) => RiskReport.TopicDefaultsOf(
            new([new("log.cleanup.policy", policy, PropertySource.File), new("log.retention.ms", ms, PropertySource.Cluster)]));
    }

    [Fact]
    public void A_new_line_is_not_joined_to_a_backslash_at_the_end_of_the_file() => Assert.Equal(
        new() { ["a"] = "1", ["b"] = "2" },
        JavaProperties.Parse(PropertiesText.With("a=1\\\n", new Dictionary<string, string> { ["b"] = "2" })));

    [Theory]
    [InlineData("a", false, """ssh $h "sudo kafka-broker nodes restart --set super.users='User:a;User:b' --accept-unavoidable" ||""")]
    [InlineData("a b c", true, """for h in a b c; do ssh $h "sudo kafka-broker nodes restart --set super.users='User:a;User:b'" ||""")]
    [InlineData("localhost", true, "\nsudo kafka-broker nodes restart --set super.users='User:a;User:b' --accept-unavoidable")]
    [InlineData("localhost", false, "Set them in each node's properties file")]
    [InlineData("a a a", false, "Set them in each node's properties file")]
    public void The_advice_for_a_static_property_fits_where_the_nodes_run(string hosts, bool isOwnNode, string advice) =>
        Assert.Contains(advice, RestartAdvice.ForMachines(new() { ["super.users"] = "User:a;User:b" }, hosts.Split(' '), isOwnNode));

    [Fact]
    public async Task It_warns_of_an_override_gives_advice_for_a_file_and_stores_nothing_invalid()
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync();
        await cluster.RunAsync("configs --alter --broker 1 --add-config message.max.bytes=2000000");

        (_, int exitCode, string said, _) =
            await ToolRun.AsOwnCommandAsync(cluster.Line("cluster config message.max.bytes=3000000 super.users=User:a;User:b"));

        Assert.Equal(1, exitCode);
        CommandResult same = await ToolRun.AsOwnCommandAsync(cluster.Line("cluster config offsets.retention.minutes=10080"));
        Assert.Contains("already have", same.Succeeded().Output);
        Assert.Contains("broker 1 overrides it with its own message.max.bytes=2000000", said);
        Assert.Contains("super.users. Set them in each node's properties file", said);
        Assert.DoesNotContain("super.users", (await cluster.RunAsync("configs --describe --broker-defaults")).Output);
        Assert.StartsWith("Stored", (await cluster.RunAsync("cluster config state.memory.bytes=50000000")).Output);
        await cluster.FailsAsync("cluster config log.retention.hours=soon", "log.retention.hours");
        await cluster.FailsAsync("cluster config log.retention.hours=1 log.retention.ms=1", "Give one of them");
        await cluster.FailsAsync("cluster config node.id=2", "belongs to one machine");
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task It_and_the_doctor_show_where_brokers_differ_in_any_property()
    {
        await using var cluster = await TestCluster.StartVotersAsync(1, isDynamic: false);
        await cluster.Prepare(new Dictionary<string, string> { ["log.slow.request.ms"] = "777", ["log.roll.hours"] = "168" }).RunAsync();
        int port = cluster.Brokers[0].Port;
        await UntilAsync(
            async () => (await Commands.TryAsync(port, "doctor")).Text,
            text => text.Contains("log.slow.request.ms is not set on node 1, but 777 on node 2"));

        CommandResult shown = (await ToolRun.ToEndAsync($"cluster config --json --bootstrap-server 127.0.0.1:{port}")).Succeeded();

        using JsonDocument json = JsonDocument.Parse(shown.Output);
        JsonElement differing = Assert.Single(
            json.RootElement.GetProperty("properties").EnumerateArray(), each => each.GetProperty("differs").GetBoolean());
        Assert.Equal(
            """{"value":"777","source":"file","setAs":"log.slow.request.ms","nodes":[2]}""",
            differing.GetProperty("values")[1].GetRawText());
    }

    [Theory]
    [InlineData("listener.name.client.plain.sasl.jaas.config", "x", true)]
    [InlineData("console.oidc.client.secret", "x", true)]
    [InlineData("javax.net.ssl.trustStorePassword", "x", true)]
    [InlineData("rsm.config.storage.aws.secret.access.key", "x", true)]
    [InlineData("rlmm.config.remote.log.metadata.common.client.sasl.jaas.config", "x", true)]
    [InlineData("otel.exporter.otlp.headers", "x", true)]
    [InlineData("config.providers.vault.param.token", "x", true)]
    [InlineData("config.providers.odd", "x", true)]
    [InlineData("otel.exporter.otlp.endpoint", "https://me:secret@collector", true)]
    [InlineData("sasl.oauthbearer.jwks.endpoint.url", "https://issuer/keys?key=secret", true)]
    [InlineData("otel.exporter.otlp.endpoint", "https://collector/a@b", false)]
    [InlineData("rsm.config.storage.root", "x", false)]
    public void Only_values_that_are_known_to_be_harmless_are_told(string name, string value, bool isSecret) =>
        Assert.Equal(isSecret, PropertyCatalog.IsSecret(name, value));
}
