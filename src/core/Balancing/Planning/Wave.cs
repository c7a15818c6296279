namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>Chooses the steps of a plan that run at the same time.</summary>
public static class Wave
{
    public const int MovesMax = 200;

    // A broker sends or receives this much at once, or this many replicas, whichever allows more.
    private const long BytesOfBrokerMax = 1L << 30;
    private const int ReplicasOfBrokerMin = 2;

    // A change of the preferred leader copies nothing, but every client of the partition has to refresh its metadata.
    private const int LeaderChangesMax = 1_000;

    /// <summary>The steps that may start now. Leaders are planned for the final placement, so they change last.</summary>
    /// <param name="plan">Planned with the running steps counted as done.</param>
    /// <param name="running">The steps in progress.</param>
    public static List<Move> Next(BalancePlan plan, IReadOnlyCollection<Move> running)
    {
        HashSet<(string, int)> busy = [.. running.Select(static move => (move.Topic, move.Partition))];
        if (running.Count == 0 && plan.Moves is [{ Goal: BalanceGoal.EvenLeaders }, ..])
        {
            return [.. plan.Moves.Where(move => busy.Add((move.Topic, move.Partition))).Take(LeaderChangesMax)];
        }

        Dictionary<int, (int Replicas, long Bytes)> traffic = [];
        foreach (Move move in running) Count(move);
        List<Move> wave = [];
        foreach (Move move in plan.Moves)
        {
            if (move.Goal == BalanceGoal.EvenLeaders || running.Count + wave.Count >= MovesMax) break;

            // Only the first step of a partition may start. A broker that is being emptied may be down, so its side is not limited.
            bool fits = Fits(move.To, move.Bytes) && (move.Goal == BalanceGoal.Evacuation || Fits(move.From, move.Bytes));
            if (!busy.Add((move.Topic, move.Partition)) || !fits) continue;
            Count(move);
            wave.Add(move);
        }

        return wave;

        bool Fits(int broker, long bytes) => broker == Move.NoBroker || !traffic.TryGetValue(broker, out var sum)
            || sum.Replicas < ReplicasOfBrokerMin || sum.Bytes + bytes <= BytesOfBrokerMax;

        void Count(Move move)
        {
            foreach (int broker in (ReadOnlySpan<int>)[move.From, move.To])
            {
                (int replicas, long bytes) = traffic.GetValueOrDefault(broker);
                traffic[broker] = (replicas + 1, bytes + move.Bytes);
            }
        }
    }
}
