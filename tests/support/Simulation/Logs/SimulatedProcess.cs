namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>The broker's process as its disks see it: it may be killed between any two changes, and nothing works after that.</summary>
internal sealed class SimulatedProcess
{
    private int _changesLeft;

    /// <summary>Changes of any disk so far.</summary>
    public long Changes { get; private set; }

    public bool IsDead { get; private set; }

    /// <summary>Called at the moment of the kill.</summary>
    public Action? Died { get; init; }

    /// <summary>Schedules a kill after that many changes; 0 for never.</summary>
    public void DieIn(int changes) => _changesLeft = changes;

    /// <summary>Runs work whose changes do not count towards a scheduled kill.</summary>
    public void Unharmed(Action work)
    {
        (int left, _changesLeft) = (_changesLeft, 0);
        work();
        _changesLeft = left;
    }

    /// <summary>Another process takes its place.</summary>
    public void Restart()
    {
        IsDead = false;
        _changesLeft = 0;
    }

    /// <summary>Called before every change.</summary>
    /// <exception cref="KilledException">It was killed.</exception>
    public void Change()
    {
        Changes++;
        if (_changesLeft > 0 && --_changesLeft == 0)
        {
            IsDead = true;
            Died?.Invoke();
        }

        Look();
    }

    /// <summary>Called before every read of a disk.</summary>
    /// <exception cref="KilledException">It was killed.</exception>
    public void Look()
    {
        if (IsDead) throw new KilledException();
    }
}

/// <summary>The process was killed in the middle of something.</summary>
internal sealed class KilledException : Exception;
