using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>
/// Stops brokers and removes the local files that tell of a remote part: the leader epochs, and the log start offsets.
/// </summary>
internal sealed class LostHints(ClusterHistory history) : Actor(history, Outside)
{
    public void Begin()
    {
        foreach (BrokerMachine machine in History.Machines) After(Random.Next(800, 1_900), () => Strike(machine));
    }

    private void Strike(BrokerMachine machine)
    {
        if (!History.IsFaulty || History.Serving(machine.Id) is not { } broker) return;
        machine.WhileDown = () =>
        {
            if (machine.WasStopped) Remove(machine);
            return false;
        };
        broker.StopFor(Random.Next(100));
    }

    private void Remove(BrokerMachine machine)
    {
        if (Random.Chance(300)) machine.Disk.Delete(Path.Combine(ClusterSettings.Directory, OffsetCheckpoint.LogStartFile));
        foreach (TopicPartition name in History.Partitions.Where(static name => name.Topic == ClusterHistory.Topic))
        {
            string directory = Path.Combine(ClusterSettings.Directory, name.ToString());
            if (!machine.Disk.DirectoryExists(directory)) continue;
            machine.Disk.Delete(Path.Combine(directory, EpochCheckpoint.FileName));
            History.Replicas.LostEpochs(machine.Id, name);
            Tell($"removes the epochs of {name} on {machine.Id}");
        }
    }
}
