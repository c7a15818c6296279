using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests.Nodes;

/// <summary>What the commands say about default.replication.factor, whose default depends on the other nodes.</summary>
public sealed class DefaultFactorTests
{
    private const string Factor = "default.replication.factor";

    [Fact]
    public async Task The_default_replication_factor_is_shown_as_new_topics_get_it()
    {
        await using TestCluster nodes = await TestCluster.StartAsync(3);

        await new CopiedCluster(nodes.Brokers[0]).UntilShownAsync(
            "cluster config default.replication.factor --json", """[{"value":"3","source":"default",""");
    }

    [Fact]
    public async Task A_broker_that_sets_no_replication_factor_shows_that_of_the_active_controller()
    {
        await using TestCluster nodes = await TestCluster.StartVotersAsync(
            1, isDynamic: false, new Dictionary<string, string> { [Factor] = "2" });
        TestBroker unset = nodes.Prepare();
        await unset.RunAsync();
        CopiedCluster cluster = new(unset);

        await cluster.UntilShownAsync("cluster config default.replication.factor --json", """{"value":"2","source":"default",""");
        await cluster.RunAsync("topics --create --topic orders");
        await cluster.UntilShownAsync("topics --describe --topic orders", "ReplicationFactor: 2");

        // As for the doctor and for a node that joins, because another controller would change the value.
        await cluster.UntilShownAsync("cluster config default.replication.factor", "The brokers differ in: default.replication.factor");
        Assert.Contains("is 2 on node 1, but not set on node 2", (await Commands.TryAsync(unset.Port, "doctor")).Text);
        await unset.Server.StopAsync();
    }

    [Fact]
    public void The_doctor_names_no_replication_factor_for_a_broker_that_sets_none()
    {
        Assert.Equal(
            ["default.replication.factor is not set on node 1, but 3 on node 2"],
            PropertyDifference.Describe(new Dictionary<int, DescribeFindingsResponse>
            {
                [1] = Setting("node.id", "1"),
                [2] = Setting("default.replication.factor", "3"),
            }));

        static DescribeFindingsResponse Setting(string name, string value) =>
            new() { Settings = [new() { Name = name, Value = value, Source = (sbyte)PropertySource.File, IsKnown = true }] };
    }

    [Theory]
    [InlineData("2", "1", "cluster config default.replication.factor", "The brokers differ in: default.replication.factor")]
    [InlineData(null, "1", "cluster config default.replication.factor", "The brokers agree.")]
    [InlineData("1", null, "doctor", "default.replication.factor (set on node 100)")]
    [InlineData(null, "1", "doctor", "default.replication.factor (set on node 2)")]
    public async Task A_factor_that_a_broker_gets_from_another_node_is_compared_and_traced(
        string? ofController, string? ofSecond, string command, string expected)
    {
        await using TestCluster nodes = await TestCluster.StartAsync(0, With(ofController));
        await using TestBroker first = await StartAsync(1, null);
        await using TestBroker second = await StartAsync(2, ofSecond);

        await UntilPassesAsync(async () => Assert.Contains(expected, (await Commands.TryAsync(first.Port, command)).Text));

        static Dictionary<string, string> With(string? factor) => factor is null ? [] : new() { [Factor] = factor };

        Task<TestBroker> StartAsync(int id, string? factor) => TestBroker.StartAsync(
            new Dictionary<string, string>(With(factor))
            {
                ["process.roles"] = "broker",
                ["node.id"] = $"{id}",
                ["listeners"] = "PLAINTEXT://127.0.0.1:0",
                ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{nodes.ControllerPort}",
            },
            clusterId: nodes.ClusterId);
    }
}
