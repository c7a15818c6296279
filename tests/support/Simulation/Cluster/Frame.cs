using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Simulation.Cluster;

/// <summary>A message in flight.</summary>
/// <param name="From">Sending node, -1 for a client.</param>
/// <param name="FromProcess">The sending process.</param>
/// <param name="To">Receiving node.</param>
/// <param name="ToProcess">The only process that may receive it; 0 for any running process.</param>
internal sealed record Frame(RaftMessage Message, int From, int FromProcess, int To, int ToProcess);
