using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Histories on disks that refuse what Windows refuses. A failure names the command that repeats it.</summary>
[Trait("Group", "Slow")]
public sealed class WindowsHistoryTests
{
    [Fact]
    public void Every_history_of_a_log_keeps_the_required_records()
    {
        for (ulong seed = 0; seed < 1_000; seed++)
        {
            string? violation = LogSimulator.Run(seed, isWindows: true).Violation;
            Assert.True(violation is null, $"logs --windows --seeds {seed}-{seed}: {violation}");
        }
    }

    [Fact]
    public void Every_history_of_a_cluster_keeps_what_was_acknowledged()
    {
        for (ulong seed = 0; seed < 300; seed++)
        {
            string? violation = ClusterSimulator.Run(seed, isWindows: true).Violation;
            Assert.True(violation is null, $"replication --windows --seeds {seed}-{seed}: {violation}");
        }
    }
}
