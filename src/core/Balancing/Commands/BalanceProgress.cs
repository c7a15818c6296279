namespace KafkaCompatBroker.Balancing.Commands;

/// <summary>The figures of the balancer's metrics.</summary>
/// <param name="MovesRunning">Reassignments of the balancer that are in progress.</param>
/// <param name="MovesLeft">Those and the planned steps.</param>
/// <param name="BytesLeft">What they still have to copy.</param>
/// <param name="Obstacles">Partitions and disks for which a goal cannot be reached.</param>
/// <param name="LostBrokers">Brokers that have been fenced for longer than balance.lost.after.ms.</param>
public sealed record BalanceProgress(int MovesRunning, int MovesLeft, long BytesLeft, int Obstacles, int LostBrokers);
