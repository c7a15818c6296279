namespace KafkaCompatBroker.Tools.Tests;

public sealed class FeaturesToolTests
{
    [Fact]
    public async Task An_upgrade_to_a_release_leaves_a_static_quorum_static()
    {
        await using TestBroker node = TestBroker.Prepare(
            new Dictionary<string, string> { ["controller.quorum.voters"] = "1@127.0.0.1:0" }, quorum: ["--release-version", "4.0"]);
        await node.RunAsync();

        Assert.Contains("kraft.version stays at 0", await RunAsync("upgrade --release-version 4.4"), StringComparison.Ordinal);

        await UntilPassesAsync(async () => Assert.Matches(@"metadata\.version.*Level: 4\.4", await RunAsync("describe")));
        Assert.Matches(@"kraft\.version.*Level: 0", await RunAsync("describe"));
        await RunAsync("upgrade --feature kraft.version=1");
        await UntilPassesAsync(async () =>
            Assert.Contains("kraft.version was upgraded to 1.", await RunAsync("upgrade --release-version 4.4"), StringComparison.Ordinal));

        Task<string> RunAsync(string line) => ToolRun.OutputAsync($"features --bootstrap-server 127.0.0.1:{node.Port} {line}");
    }
}
