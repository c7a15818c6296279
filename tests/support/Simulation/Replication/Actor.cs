namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>A process of a broker, a controller or a client. Once it has ended, nothing that it awaits completes.</summary>
/// <param name="history">Where it lives.</param>
/// <param name="id">Its node, as the network knows it.</param>
internal class Actor(ClusterHistory history, int id)
{
    /// <summary>The node of all clients.</summary>
    public const int Outside = -1;

    public ClusterHistory History => history;

    public int Id => id;

    public SimulatedRandom Random { get; } = history.Random.Fork();

    public bool IsAlive { get; private set; } = true;

    /// <summary>The process is paused until this time, and does not notice it.</summary>
    public long PausedUntilMs { get; set; }

    public void End() => IsAlive = false;

    /// <summary>Called after each of its events, and before it sends a response.</summary>
    public virtual void Settle()
    {
    }

    public void After(long delayMs, Action work) => history.Timeline.Add(this, delayMs, work);

    public Task SleepAsync(long delayMs)
    {
        TaskCompletionSource woken = new();
        After(delayMs, woken.SetResult);
        return woken.Task;
    }

    /// <summary>Starts work in the background; an exception from it ends the history.</summary>
    public async void Spawn(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception failure)
        {
            Fail(failure);
        }
    }

    /// <summary>A process that is being killed may throw anything.</summary>
    public void Fail(Exception failure)
    {
        if (IsAlive || failure is InvariantViolation) history.Timeline.Failure ??= failure;
    }

    /// <summary>Sends a request to another process over the network; returns null when no response arrives.</summary>
    public Task<TResult?> CallAsync<TServer, TResult>(TServer? server, Func<TServer, Task<TResult?>> serve)
        where TServer : Actor
        where TResult : class => history.Network.CallAsync(this, server, serve);

    public void Tell(FormattableString what) => history.Tell?.Invoke($"{history.Timeline.NowMs,6} {GetType().Name} {id}: {what}");
}
