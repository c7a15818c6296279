using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>
/// Shuts the cluster down with a leader last, and removes that broker's directory of the partition, or its newest segments. That broker is
/// the first to return. It happens once in a history, and only if another replica has all committed batches: none may be lost, whatever
/// min.insync.replicas is.
/// </summary>
internal sealed class LostLogs(ClusterHistory history) : Actor(history, Outside)
{
    public void Begin() => After(Random.Next(300, 1_200), Strike);

    private void Strike()
    {
        TopicPartition name = History.Partitions[Random.Next(History.Swarm.Partitions)];
        if (!History.IsFaulty || History.Serving(History.Metadata.Placement(name).Leader) is not { } leader) return;
        foreach (BrokerMachine other in History.Machines.Where(other => other != leader.Machine))
        {
            After(Random.Next(200), () => History.Serving(other.Id)?.StopFor(Random.Next(600, 2_000)));
        }

        After(400, () =>
        {
            if (!History.IsFaulty || !leader.IsAlive) return;
            leader.Machine.WhileDown = () => TryRemove(leader.Machine, name);
            if (Random.Chance(700)) leader.StopFor(Random.Next(100));
            else leader.Machine.Kill(Random.Next(100));
        });
    }

    private bool TryRemove(BrokerMachine machine, TopicPartition name)
    {
        PartitionImage placement = History.Metadata.Placement(name);
        CommittedBatches committed = History.Replicas.Committed(name);
        PartitionLog?[] others = [.. placement.Replicas.Where(id => id != machine.Id).Select(id => History.Machines[id].LastLog(name))];
        bool hasGoodCopy = others.Any(log => ReplicaChecks.Holds(log, committed));
        bool isCommitKnown = others.Any(log => log?.HighWatermark >= committed.End);
        if (!isCommitKnown && others.Any(log => ReplicaChecks.WinsWrongly(log, committed))) return false;
        string directory = Path.Combine(ClusterSettings.Directory, name.ToString());
        if (!hasGoodCopy || placement.IsReassigning || committed.End == 0 || !machine.Disk.DirectoryExists(directory)) return false;

        // The checkpoints of a killed broker may be too old to show that its last segments are gone.
        string[] segments = [.. machine.Disk.FileNames(directory).Where(IsSegment).Order(StringComparer.Ordinal)];
        if (machine.WasStopped && segments.Length > 0 && Random.Chance(500))
        {
            foreach (string segment in segments[Random.Next(segments.Length)..]) machine.Disk.Delete(Path.Combine(directory, segment));
        }
        else
        {
            machine.Disk.DeleteDirectory(directory);
        }

        Tell($"removes files of {name} on {machine.Id}");
        History.Note(Situation.LastLeaderLostItsLog, placement.Leader == PartitionImage.NoLeader);

        // As an operator who finds the partition without a leader.
        if (Random.Chance(400)) After(Random.Next(100, 400), () => History.Serving(machine.Id)?.StopFor(0));
        return true;
    }

    private static bool IsSegment(string file) => file.EndsWith(SegmentName.LogSuffix, StringComparison.Ordinal);
}
