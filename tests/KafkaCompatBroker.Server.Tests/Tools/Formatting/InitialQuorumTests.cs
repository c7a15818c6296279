using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;

namespace KafkaCompatBroker.Tools.Tests.Formatting;

public sealed class InitialQuorumTests
{
    private const string Voters = "1@a:9093:MkU3OEVBNTcwNTJENDM2Qg,2@b:9093:5L6g3nShT-eMCtK--X86sw";

    [Theory]
    [InlineData("--standalone", "controller.quorum.bootstrap.servers=localhost:9093")]
    [InlineData("--standalone", "controller.quorum.bootstrap.servers=127.0.0.1:9093", "listeners=A://:9092,CONTROLLER://localhost:9093")]
    [InlineData("--standalone", "controller.quorum.bootstrap.servers=kafka:9093", "advertised.listeners=A://kafka:9092")]
    [InlineData("--standalone", "controller.quorum.bootstrap.servers=c:1", "advertised.listeners=A://a:9092,CONTROLLER://c:1")]
    [InlineData(null, "controller.quorum.bootstrap.servers=localhost:9093,localhost:9094")]
    [InlineData(null, "controller.quorum.bootstrap.servers=localhost:9094")]
    [InlineData(null, "controller.quorum.bootstrap.servers=127.0.0.2:9093", "listeners=A://:9092,CONTROLLER://127.0.0.1:9093")]
    [InlineData("--standalone", "controller.quorum.bootstrap.servers=localhost:9094", "initial.controllers=standalone")]
    [InlineData("--no-initial-controllers", "controller.quorum.bootstrap.servers=localhost:9094", "initial.controllers=none")]
    [InlineData("--initial-controllers " + Voters, "controller.quorum.bootstrap.servers=a:9093,b:9093", "initial.controllers=" + Voters)]
    [InlineData("", "controller.quorum.voters=1@a:9093,2@b:9093")]
    [InlineData(
        null, "controller.quorum.voters=1@a:9093", "controller.quorum.bootstrap.servers=localhost:9094", "initial.controllers=none")]
    public void A_controller_is_standalone_only_if_no_other_is_named(string? expected, params string[] lines)
    {
        Dictionary<string, string> properties = Node(lines);
        Assert.Equal(expected, new InitialQuorum(BrokerConfig.From(properties), properties).Choose()?.ToString());
    }

    [Fact]
    public void A_refused_controller_formats_nothing_but_a_member_of_a_quorum_may_format_a_new_data_directory()
    {
        using var scratch = new ScratchDirectory();
        Dictionary<string, string> properties = Node("controller.quorum.bootstrap.servers=localhost:9094", $"log.dirs={scratch["a"]}");
        Assert.Contains("KAFKA_INITIAL_CONTROLLERS", Assert.Throws<FormatFailure>(() => Format(properties, null)).Message);
        properties["initial.controllers"] = Voters;
        Assert.Contains("CLUSTER_ID", Assert.Throws<FormatFailure>(() => Format(properties, null)).Message);
        Assert.Empty(Directory.GetFileSystemEntries(scratch.Path));

        Format(properties, "MkU3OEVBNTcwNTJENDM2Qg");
        properties.Remove("initial.controllers");
        properties["log.dirs"] += "," + scratch["b"];
        Format(properties, null);
        Assert.Contains("cluster.id=MkU3OEVBNTcwNTJENDM2Qg", File.ReadAllText(scratch["b/meta.properties"]));
    }

    private static void Format(Dictionary<string, string> properties, string? clusterId) =>
        new DataDirectories(BrokerConfig.From(properties), properties).Format(clusterId, TimeProvider.System);

    private static Dictionary<string, string> Node(params string[] lines)
    {
        Dictionary<string, string> properties = new()
        {
            ["process.roles"] = "broker,controller",
            ["node.id"] = "1",
            ["listeners"] = "A://:9092,CONTROLLER://:9093",
            ["listener.security.protocol.map"] = "A:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["inter.broker.listener.name"] = "A",
            ["controller.listener.names"] = "CONTROLLER",
        };
        foreach (string[] pair in lines.Select(line => line.Split('=', 2))) properties[pair[0]] = pair[1];
        return properties;
    }
}
