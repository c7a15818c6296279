using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>What outlives the processes of a broker: its disk and its clock. It starts the next process when one has ended.</summary>
internal sealed class BrokerMachine : Actor
{
    private BrokerProcess? _last;

    // The epoch that the next process must name as the previous one; null when it may name that or none.
    private long? _owedEpoch = -1;
    private bool _wasStopped;

    public BrokerMachine(ClusterHistory history, int id)
        : base(history, id)
    {
        Clock = new NodeClock(history.Timeline);
        Life = new SimulatedProcess { Died = Died };
        Disk = NewDisk();
    }

    public NodeClock Clock { get; }

    public SimulatedProcess Life { get; }

    public SimulatedDisk Disk { get; private set; }

    public BrokerProcess? Running => _last is { IsAlive: true } ? _last : null;

    /// <summary>The broker does not fetch from leaders, but is otherwise healthy.</summary>
    public bool IsStalled { get; set; }

    /// <summary>It may have lost records, or cannot know, and has not caught up since.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Whether the last process has shut down cleanly, and no other has started since.</summary>
    public bool WasStopped => _wasStopped;

    /// <summary>No sync ends, and no write that has been left to the threads of the log directory.</summary>
    public bool IsDiskFrozen { get; set; }

    /// <summary>Changes the disk before the next process starts; true if it has removed records.</summary>
    public Func<bool>? WhileDown { get; set; }

    /// <summary>The log that the last process had, even if that has ended.</summary>
    public PartitionLog? LastLog(TopicPartition name) => _last?.Logs.Find(name);

    public void HealDisk()
    {
        IsDiskFrozen = Disk.IsFull = Disk.FailsToSync = false;
        Disk.Failures.Heal();
    }

    public void Start()
    {
        if (Running is not null) return;
        Life.Restart();
        Disk.CloseAll();
        HealDisk();
        if (WhileDown?.Invoke() == true) _owedEpoch = null;
        WhileDown = null;
        _last = new BrokerProcess(this);
        long named = _last.PreviousEpoch;
        Tell($"starts after epoch {named}");

        // A broker that has truncated committed records for an unclean leader treats that as data loss.
        if (named != (_owedEpoch ?? named) && !(named < 0 && History.Swarm.Settings.ElectsUnclean))
        {
            throw new InvariantViolation("PreviousEpoch", $"broker {Id} names {named} instead of {_owedEpoch}");
        }

        History.Note(_wasStopped ? Situation.VouchedAfterStop : Situation.VouchedAfterKill, named >= 0);
        _wasStopped = false;
        History.Replicas.Recovered(_last);
        _last.Spawn(_last.RunAsync);
    }

    public void Kill(int downMs)
    {
        if (Running is not { } broker) return;
        Tell($"ends");
        _owedEpoch = broker.Epoch >= 0 ? broker.Epoch : broker.PreviousEpoch;

        // After a failed call, the broker rightly does not claim that nothing was lost.
        if (Disk.Failures.HasDeviceFailed) _owedEpoch = null;
        broker.End();
        if (Random.Chance(500)) History.Quorum.Guess(Random)?.NoticeDeath(Id, broker.Epoch);
        After(downMs, Start);
    }

    /// <summary>The controller has completed the controlled shutdown.</summary>
    public void Stop(int downMs)
    {
        Life.DieIn(0);
        HealDisk();
        bool hasFailed = Running!.Logs.Directories[0].IsOffline;
        Running.Logs.Close(clean: true, Running.Epoch);
        Kill(downMs);

        // A sync can fail in the very moment of the stop, before the machine loses its power for that.
        if (hasFailed) _owedEpoch = -1;
        _wasStopped = true;
    }

    public void LosePower(int downMs)
    {
        Kill(downMs);
        Tell($"loses power");
        Disk.LosePower(Random);
        if (!_wasStopped) _owedEpoch = -1;
    }

    public void Wipe(int downMs)
    {
        Kill(downMs);
        (Disk, _owedEpoch) = (NewDisk(), -1);
    }

    private SimulatedDisk NewDisk() => new(ClusterSettings.Directory, Life, () => Clock.WallMs);

    private void Died()
    {
        History.Note(Situation.KilledWhileWriting);
        Kill(Random.Next(1_000));
        _owedEpoch = null;
    }
}
