using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>
/// Takes a snapshot of all disks, and later restores that of one broker, or those of the controllers and some brokers. It happens once in
/// a history, and only where the manual promises that no committed batch is lost.
/// </summary>
/// <param name="tryDoubt">Whether a broker may lose records now; it then counts as after a power loss.</param>
internal sealed class RolledBackDisks(ClusterHistory history, Func<BrokerMachine, bool> tryDoubt) : Actor(history, Outside)
{
    private const int OutageMs = 1_500;

    private readonly Dictionary<BrokerMachine, Func<bool>> _restores = [];

    public void Begin() => After(Random.Next(600), TakeSnapshots);

    private void TakeSnapshots()
    {
        Tell($"takes snapshots");
        foreach (BrokerMachine machine in History.Machines.Where(machine => machine.Running is not null))
        {
            machine.Life.Unharmed(() => machine.Disk.Failures.Suspended(() => _restores[machine] = Snapshot(machine)));
        }

        MetadataImage image = History.Metadata.Image;
        Action<RollbackEvidence> restore = History.Quorum.Snapshot();
        After(Random.Next(300, 1_400), History.Swarm.LosesPower ? RestoreBroker : () => RestoreMetadata(image, restore));
    }

    private void RestoreBroker()
    {
        BrokerMachine machine = Random.Pick(History.Machines);
        if (!_restores.TryGetValue(machine, out Func<bool>? restore) || !tryDoubt(machine)) return;
        Tell($"restores the disk of {machine.Id}");
        History.Note(Situation.BrokerDiskRolledBack);
        machine.WhileDown = restore;
        machine.Kill(Random.Next(OutageMs));
    }

    // Unless it is declared, a rollback is survived only if no partition's log is restored and the older ISR names every replica.
    private void RestoreMetadata(MetadataImage image, Action<RollbackEvidence> restoreControllers)
    {
        bool isDeclared = Random.Chance(500)
            || image.TopicsById.Values.Any(topic => topic.Partitions.Any(each => each.Isr.Length < each.Replicas.Length));
        BrokerMachine[] restored = [.. _restores.Keys.Where(_ => isDeclared && Random.Chance(400))];
        if (!History.Partitions.All(name => CanSurvive(name, restored))) return;

        Tell($"restores the metadata and the disks of [{string.Join(',', restored.Select(each => each.Id))}]; declared: {isDeclared}");
        History.Note(isDeclared ? Situation.RollbackDeclared : Situation.RollbackNoticed);
        foreach (BrokerMachine machine in restored) machine.WhileDown = _restores[machine];
        foreach (BrokerMachine machine in History.Machines) machine.Kill(Random.Next(OutageMs));
        History.Metadata.RollBackTo(image);
        restoreControllers(isDeclared ? RollbackEvidence.Declared : RollbackEvidence.MissingRecords);
    }

    // One log with all committed batches must stay. And after a rollback, uncommitted batches of a higher epoch would win over them.
    private bool CanSurvive(TopicPartition name, BrokerMachine[] restored)
    {
        CommittedBatches committed = History.Replicas.Committed(name);
        return History.Machines.Except(restored).Any(machine => ReplicaChecks.Holds(machine.LastLog(name), committed))
            && !History.Machines.Any(machine => ReplicaChecks.WinsWrongly(machine.LastLog(name), committed));
    }

    // Returns what restores it. A disk that was wiped meanwhile stays as it is.
    private static Func<bool> Snapshot(BrokerMachine machine)
    {
        SimulatedDisk disk = machine.Disk;
        DiskSnapshot snapshot = new(disk);
        return () => disk == machine.Disk && snapshot.Restore();
    }
}
