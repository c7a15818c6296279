namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>
/// The history of one group: events that follow from the seed, checks after each of them, and a final phase without faults in which the
/// group must become stable.
/// </summary>
internal abstract class GroupHistory
{
    /// <summary>Receives a description of every event.</summary>
    public Action<string>? Tell { get; init; }

    /// <summary>Events of clients, clocks, the cluster and the coordinator; each may be several steps of the shard.</summary>
    public int Acts { get; private set; }

    /// <summary>The coordinator.</summary>
    public abstract GroupRun Shell { get; }

    /// <summary>Times the group changed to the consumer protocol.</summary>
    public int Upgrades { get; protected set; }

    /// <summary>Times the group changed to the classic protocol.</summary>
    public int Downgrades { get; protected set; }

    /// <summary>How many events disturb the group before it must become stable.</summary>
    protected abstract int Disturbances { get; }

    public void Run()
    {
        for (int i = 0; i < Disturbances; i++)
        {
            Acts++;
            string what = Disturb();
            Tell?.Invoke($"{Shell.NowMs} {what}\n    {State().Replace("\n", "\n    ", StringComparison.Ordinal)}");
            Check();
        }

        Shell.FailsToAppend = false;
        Settle();
        Tell?.Invoke($"{Shell.NowMs} at rest\n    {State().Replace("\n", "\n    ", StringComparison.Ordinal)}");
    }

    /// <summary>Performs one event and returns its description.</summary>
    protected abstract string Disturb();

    /// <summary>What must hold at all times.</summary>
    protected abstract void Check();

    /// <summary>The final phase: there are no more faults, and the group must become stable.</summary>
    protected abstract void Settle();

    /// <summary>The group as clients see it.</summary>
    protected abstract string State();

    /// <summary>Counts an event of the final phase.</summary>
    protected void Acted() => Acts++;
}
