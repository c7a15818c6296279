using Xunit.Abstractions;

namespace KafkaCompatBroker.Node.Tests.Failures;

/// <summary>
/// Wherever an unexpected exception is thrown, every acknowledged record exists once, a node that keeps running makes progress, and this
/// process lives. FAULT_DEPTH sets the depth of <see cref="FaultSweep"/>, for a longer run.
/// </summary>
[Trait("Group", "Slow")]
public sealed class FaultSweepTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 0)]
    public async Task A_node_is_right_or_it_stops(bool isLasting, int depth)
    {
        FaultSweep sweep = new(int.TryParse(Environment.GetEnvironmentVariable("FAULT_DEPTH"), out int set) ? set : depth, isLasting);
        await using RestartedNodes nodes = new(sweep.NewInjector);
        await nodes.StartAsync();
        CountedScenario scenario = new(nodes);
        await scenario.PrepareAsync();
        try
        {
            for (bool hasThrown = true; hasThrown;)
            {
                int restarts = nodes.RestartCount;
                sweep.BeginRound();
                await scenario.RunAsync();
                hasThrown = sweep.EndRound();
                await scenario.CheckAsync();
                while (isLasting && hasThrown && nodes.RestartCount == restarts) await scenario.RunAsync();
            }
        }
        finally
        {
            output.WriteLine($"{sweep.Tried.Count} points, {nodes.RestartCount} restarts:\n{string.Join('\n', sweep.Tried)}");
        }

        foreach (TestBroker node in nodes.All) await node.Server.KillAsync();
        await nodes.StartAsync();
        await scenario.CheckAsync();
        string[] required = ["producer state", "producer state on a follower", "record of a coordinator", "metadata record", "sync"];
        Assert.Empty(required.Except(sweep.Tried.Select(static place => place.Split(" < ")[0])));
    }
}
