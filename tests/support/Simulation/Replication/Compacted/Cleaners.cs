using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage.Compaction;

namespace KafkaCompatBroker.Simulation.Replication.Compacted;

/// <summary>Runs the cleaner of each broker, and the write-back of its kernel. Both intervals are shortened alike.</summary>
internal sealed class Cleaners(ClusterHistory history) : Actor(history, Outside)
{
    public const int IntervalMs = 200;
    public const int WriteBackMs = 5 * IntervalMs;

    private readonly Dictionary<BrokerProcess, TombstoneHolds> _holds = [];

    public TableChecks Checks { get; } = new(history);

    /// <summary>The broker whose cleaner is busy with other logs.</summary>
    public int? Paused { get; set; }

    public void Begin()
    {
        foreach (BrokerMachine machine in History.Machines)
        {
            After(Random.Next(IntervalMs), () => Clean(machine));
            After(Random.Next(WriteBackMs), () => WriteBack(machine));
        }
    }

    private void Clean(BrokerMachine machine)
    {
        After(IntervalMs, () => Clean(machine));
        if (machine.Running is not { } broker || broker.Find(CompactionHistory.Table)?.Log is not { } log) return;
        if (!_holds.TryGetValue(broker, out TombstoneHolds? holds))
        {
            _holds[broker] = holds = new(broker.Host, History.Swarm.Settings.OfBroker(broker.Id));
        }

        holds.Observe(isControllerKnown: true);
        Checks.NoteCommitted(log);
        CleanerOptions options = holds.AddTo(new());
        if (Paused == broker.Id || !broker.Logs.CleanNext(options, broker.WallMs)) return;
        broker.Tell($"cleans to {log.CleanedUpTo}, and holds {log.HeldTombstones}");
        Checks.CheckHeld(broker.Id, log);
        if (broker.Logs.CleanNext(options, broker.WallMs)) throw new InvariantViolation("CleanerRests", $"on {broker.Id}");
    }

    private void WriteBack(BrokerMachine machine)
    {
        After(WriteBackMs, () => WriteBack(machine));
        if (machine.Running?.Find(CompactionHistory.Table)?.Log is not { } log) return;
        machine.Disk.TrySyncAfter(static () => { });
        Checks.NoteOnDisk(machine.Id, log.LogEndOffset);
    }
}
