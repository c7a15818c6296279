namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>The result of one seed.</summary>
/// <param name="Acts">What was done to the log, one after the other.</param>
/// <param name="Records">Length of the log in the end.</param>
/// <param name="Violation">The violated invariant and the actions before it; null when there is none.</param>
public sealed record LogResult(IReadOnlyList<string> Acts, long Records, string? Violation);
