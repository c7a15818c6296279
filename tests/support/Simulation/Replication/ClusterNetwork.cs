namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>
/// Links that lose, delay, reorder and repeat, and can be cut one way. A request may arrive long after its sender has given up or ended; as
/// on a connection, it reaches only the process that it was sent to.
/// </summary>
internal sealed class ClusterNetwork(ClusterHistory history, SimulatedRandom random)
{
    /// <summary>The request timeout of all processes.</summary>
    public const int TimeoutMs = 400;

    private readonly HashSet<(int From, int To)> _cuts = [];

    public void Cut(int from, int to) => _cuts.Add((from, to));

    public void Heal() => _cuts.Clear();

    public Task<TResult?> CallAsync<TServer, TResult>(Actor client, TServer? server, Func<TServer, Task<TResult?>> serve)
        where TServer : Actor
        where TResult : class
    {
        TaskCompletionSource<TResult?> answered = new();
        history.Timeline.Add(client, server is { IsAlive: true } ? TimeoutMs : 10, () => answered.TrySetResult(null), answered.Task);
        if (server is null) return answered.Task;
        Send(client, server, Serve);
        if (history.IsFaulty && random.Chance(history.Swarm.Duplication)) Send(client, server, Serve);
        return answered.Task;

        void Serve() => server.Spawn(async () =>
        {
            TResult? response = await serve(server);
            server.Settle();
            Send(server, client, () => answered.TrySetResult(response));
        });
    }

    private void Send(Actor from, Actor to, Action arrive)
    {
        if (!from.IsAlive || _cuts.Contains((from.Id, to.Id))) return;
        ClusterSwarm swarm = history.Swarm;
        if (!history.IsFaulty)
        {
            to.After(1, arrive);
        }
        else if (!random.Chance(swarm.Loss))
        {
            to.After(1 + random.Exponential(swarm.DelayMs) + (random.Chance(swarm.Stall) ? random.Next(4 * TimeoutMs) : 0), arrive);
        }
    }
}
