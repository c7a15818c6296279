using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

public sealed class FollowerSocketTests
{
    [SocketListFact]
    public async Task A_follower_has_the_receive_buffer_that_the_user_has_set()
    {
        NodePlan broker = NodeCluster.Ours("broker");
        await using var cluster = await NodeCluster.StartAsync(
            NodeCluster.Ours(), broker with { Properties = ["replica.socket.receive.buffer.bytes=50000"] }, broker);
        await new ReplicatedTopics(cluster).CreateAsync("followed", 1, 2, 3);

        await UntilPassesAsync(async () =>
        {
            CommandResult sockets = await CommandResult.RunAsync("ss", ["-tnmpO", "dport", "=", $":{cluster.Address(1).Port}"]);

            // Linux doubles the size.
            string socket = Assert.Single(sockets.Lines, static line => line.Contains(",rb100000,", StringComparison.Ordinal));
            Assert.Contains($"pid={cluster.Node(2).Id},", socket, StringComparison.Ordinal);
        });
    }
}

/// <summary>Needs our executable and ss.</summary>
internal sealed class SocketListFactAttribute : FactAttribute
{
    public SocketListFactAttribute() =>
        Skip = Requirements.NoBrokerExecutable ?? (Requirements.OnPath("ss") ? null : "ss is not installed");
}
