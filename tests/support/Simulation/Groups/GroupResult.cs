namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>The result of one seed.</summary>
/// <param name="Acts">Events of clients, clocks, the cluster and the coordinator.</param>
/// <param name="Steps">The shard steps that these events and the checks caused.</param>
/// <param name="Records">Length of the log in the end.</param>
/// <param name="VirtualMs">The duration in simulated time.</param>
/// <param name="Upgrades">Times the group changed to the consumer protocol.</param>
/// <param name="Downgrades">Times the group changed to the classic protocol.</param>
/// <param name="Violation">The violated invariant; null when there is none.</param>
public sealed record GroupResult(int Acts, long Steps, int Records, long VirtualMs, int Upgrades, int Downgrades, string? Violation);
