using KafkaCompatBroker.Simulation.Copies;
using KafkaCompatBroker.Simulation.Groups;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication;
using KafkaCompatBroker.Simulation.Replication.Compacted;
using KafkaCompatBroker.Simulation.Replication.Mirrored;
using KafkaCompatBroker.Simulation.Replication.Restored;
using KafkaCompatBroker.Simulation.Replication.Tiered;
using KafkaCompatBroker.Simulation.Transactions;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>The first histories of every simulation, for the quick group. The slow tests run hundreds or thousands of each.</summary>
public sealed class FewSeedsTests
{
    private static readonly Dictionary<string, Func<string?>> FirstViolations = new()
    {
        ["quorum"] = static () => Simulator.FirstViolation(0, 20, SimulationForm.Short, HarnessFault.None),
        ["groups"] = static () => GroupSimulator.FirstViolation(0, 30),
        ["transactions"] = static () => new SimulatedCluster(1, SeededBug.None).Play() ?? new SimulatedCluster(2, SeededBug.None).Play(),
        ["power cuts"] = static () => SimulatedCluster.WithPowerCuts(3, SeededBug.None).Play(),
        ["logs"] = static () => LogSimulator.FirstViolation(0, 20),
        ["compaction"] = static () => CompactionSimulator.FirstViolation(0, 2),
        ["restores"] = static () => RestoreSimulator.FirstViolation(0, 6),
        ["copies"] = static () => CopySimulator.FirstViolation(0, 10),
        ["replication"] = static () => ClusterSimulator.FirstViolation(0, 10),
        ["replication --tiered"] = static () => TieredSimulator.FirstViolation(0, 3),
        ["replication --mirrored"] = static () => MirrorSimulator.FirstViolation(0, 3),
        ["replication --windows"] = static () => ClusterSimulator.Run(0, isWindows: true).Violation,
        ["replication with the balancer"] = static () => ClusterSimulator.Run(0, hasBalancer: true).Violation,
    };

    public static TheoryData<string> Simulations => [.. FirstViolations.Keys];

    [Theory]
    [MemberData(nameof(Simulations))]
    public void The_first_histories_hold(string simulation) => Assert.Null(FirstViolations[simulation]());
}
