using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>The threads of a broker's log directory. Their work may take time, and none of it ends while the disk is frozen.</summary>
internal sealed class DiskLane(BrokerProcess broker) : IStorageLane, IDisposable
{
    private const int StallMs = 300;

    private readonly SimulatedLane _background = new();
    private readonly DiskHealth _health = new(StallMs);
    private readonly SlowSyncs _syncs = new(broker);
    private long _sampledMs;
    private bool _isKeepingHouse;

    private long NowMs => broker.History.Timeline.NowMs;

    // Windows cannot close a file during its sync.
    private bool HasSlowSyncs => broker.History is { Swarm.SyncMs: > 5, IsFaulty: true, IsWindows: false };

    public void Post(Action work)
    {
        // The order in which housekeeping posts its work differs from run to run, so none of that may take time.
        if (HasSlowSyncs && !_isKeepingHouse) broker.After(1, () => RunWhenThawed(() => _syncs.Run(SlowSyncs.Caller.SlowBackground, work)));
        else _background.Post(work);
    }

    public void Start(Action work)
    {
        int syncMs = broker.History.Swarm.SyncMs;
        if (syncMs == 0 && !broker.Machine.IsDiskFrozen) _syncs.Run(SlowSyncs.Caller.Request, work);
        else broker.After(1 + broker.Random.Exponential(Math.Max(1, syncMs)), () => RunWhenThawed(work));
    }

    /// <summary>Runs the periodic work of the logs, and the background work that is waiting.</summary>
    public void KeepHouse()
    {
        _isKeepingHouse = true;
        _syncs.Run(SlowSyncs.Caller.Housekeeping, () => broker.Logs.Tick(broker.WallMs));
        _syncs.Run(SlowSyncs.Caller.Background, () => _background.Run());
        _isKeepingHouse = false;
    }

    /// <summary>Does what the broker does when it finds its disk slow or stalled, and when the disk responds again.</summary>
    public void Watch()
    {
        bool isFrozen = broker.Machine.IsDiskFrozen;
        CallSample writes = new(Count: isFrozen ? 1 : 0, HasOverrun: isFrozen, HasProgress: !isFrozen);
        (bool, bool) before = (_health.IsHanging, _health.IsStalled);
        _health.Update(writes, syncs: writes, hasLongWrites: false, NowMs - _sampledMs);
        _sampledMs = NowMs;
        bool isStalled = _health.IsStalled;

        // Not IsStalled too: requests would wait for its end on other threads. So their appends come late, after the hand-over.
        broker.Logs.Directories[0].Disk.IsSlow = _health.IsSlow;
        broker.Logs.Directories[0].Disk.IsHanging = _health.IsHanging;
        foreach (TopicIdPartition id in broker.Host.Partitions.Select(static partition => partition.Id).OrderBy(static id => $"{id}"))
        {
            if (isStalled) broker.Host.Withdrawals.Report(id, ReplicaFaults.DiskStalled);
            else broker.Host.Withdrawals.Clear(id, ReplicaFaults.DiskStalled);
        }

        if (before != (_health.IsHanging, isStalled)) broker.Faults.Report();
        broker.History.Note(Situation.DiskStalled, isStalled);
    }

    /// <summary>Runs work that does not wait, and lets it see whether the disk is stalled.</summary>
    public void ShowingStall(Action work)
    {
        DiskActivity disk = broker.Logs.Directories[0].Disk;
        bool wasShown = disk.IsStalled;
        disk.IsStalled = _health.IsStalled;
        work();
        disk.IsStalled = wasShown;
    }

    public void Dispose() => _background.Dispose();

    private void RunWhenThawed(Action work)
    {
        if (broker.Machine.IsDiskFrozen) broker.After(20, () => RunWhenThawed(work));
        else work();
    }
}
