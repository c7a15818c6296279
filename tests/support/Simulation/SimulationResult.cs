namespace KafkaCompatBroker.Simulation;

/// <summary>The result of one seed.</summary>
/// <param name="Hash">The whole history in one number.</param>
/// <param name="Events">How many events it had.</param>
/// <param name="VirtualMs">The duration in simulated time.</param>
/// <param name="Violation">The violated invariant; null when there is none.</param>
/// <param name="Coverage">Situations reached.</param>
public sealed record SimulationResult(ulong Seed, ulong Hash, int Events, long VirtualMs, string? Violation, Coverage Coverage);
