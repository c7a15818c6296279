using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

public sealed class AutoFormatTests
{
    [BrokerExecutableFact]
    public async Task Controllers_that_format_themselves_from_one_list_are_one_quorum()
    {
        await using NodeCluster first = NodeCluster.OfOne(), second = NodeCluster.OfOne(), third = NodeCluster.OfOne();
        NodeCluster[] nodes = [first, second, third];
        string servers = string.Join(',', nodes.Select(node => $"localhost:{node.ControllerPort()}"));
        string voters = string.Join(',', nodes.Select((node, id) => $"{id}@localhost:{node.ControllerPort()}:{id}kU3OEVBNTcwNTJENDM2Qg"));
        string[] Command(int id, string initial) =>
        [
            $"CLUSTER_ID={NodeCluster.ClusterId}", $"KAFKA_NODE_ID={id}", $"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS={servers}",
            $"KAFKA_INITIAL_CONTROLLERS={initial}", NodeCluster.Script("kafka-server-start.sh"), nodes[id].PropertiesFile(),
            "--auto-format",
        ];

        var refused = await CommandResult.RunAsync("env", Command(0, ""));
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("KAFKA_INITIAL_CONTROLLERS", refused.Errors, StringComparison.Ordinal);

        Task<BrokerProcess>[] starting = [.. Enumerable.Range(0, 3).Select(id => BrokerProcess.StartAsync("env", Command(id, voters)))];
        await using BrokerProcess a = await starting[0], b = await starting[1], c = await starting[2];
        var status = await CommandResult.RunAsync(
            NodeCluster.Script("kafka-metadata-quorum.sh"), ["--bootstrap-server", first.Bootstrap(), "describe", "--status"]);
        string line = status.Succeeded().Lines.Single(line => line.StartsWith("CurrentVoters", StringComparison.Ordinal));
        Assert.All(nodes, node => Assert.Contains($":{node.ControllerPort()}", line, StringComparison.Ordinal));
        Assert.DoesNotContain(a.Output, line => line.Contains("initial.controllers", StringComparison.Ordinal));
    }
}
