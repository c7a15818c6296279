using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>The goals in order of priority. A move improves one goal and harms none before it.</summary>
public enum BalanceGoal
{
    Evacuation = 1,
    ReplicationFactor,
    Racks,
    DiskLimit,
    EvenReplicas,
    EvenLeaders,
}

/// <summary>
/// One step of a plan. It replaces, adds or removes one replica. For <see cref="BalanceGoal.EvenLeaders"/> it only makes another replica
/// the preferred leader or its successor.
/// </summary>
/// <param name="Goal">What the step improves.</param>
/// <param name="From">The broker that loses the replica, or <see cref="NoBroker"/>.</param>
/// <param name="To">The broker that gets one, or <see cref="NoBroker"/>.</param>
/// <param name="Bytes">What has to be copied.</param>
public readonly record struct Move(string Topic, int Partition, BalanceGoal Goal, int From, int To, long Bytes)
{
    public const int NoBroker = -1;

    /// <summary>Whether <see cref="To"/> becomes the second replica, which leads when the preferred leader stops.</summary>
    public bool SetsSuccessor { get; init; }

    /// <summary>The replicas after this step. A new replica takes the position of the one that it replaces.</summary>
    public int[] Apply(int[] replicas)
    {
        int from = From;
        int to = To;
        return SetsSuccessor ? [replicas[0], to, .. replicas.Skip(1).Where(id => id != to)]
            : Goal == BalanceGoal.EvenLeaders ? [to, .. replicas.Where(id => id != to)]
            : from == NoBroker ? [.. replicas, to]
            : to == NoBroker ? [.. replicas.Where(id => id != from)]
            : replicas.ToArray(id => id == from ? to : id);
    }
}

/// <param name="Moves">All steps until nothing can be improved, the most urgent first.</param>
/// <param name="Obstacles">What should move and cannot.</param>
public sealed record BalancePlan(IReadOnlyList<Move> Moves, IReadOnlyList<Obstacle> Obstacles)
{
    public static BalancePlan Empty { get; } = new([], []);
}
