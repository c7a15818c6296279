using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Restored;

/// <summary>A copy of the disks of all nodes at one moment, with the records that the partition had then.</summary>
internal sealed class RestorePoint(ClusterHistory history, RestoreChecks checks)
{
    private readonly DiskSnapshot[] _brokers = [.. history.Machines.Select(static machine => new DiskSnapshot(machine.Disk))];
    private readonly Action<RollbackEvidence> _restoreControllers = history.Quorum.Snapshot();
    private readonly MetadataImage _image = history.Metadata.Image;
    private readonly Action _restoreModel = checks.Snapshot();

    public bool HasRemotePart { get; } = checks.HasRemotePart;

    /// <summary>The brokers must be down. They get their disks at their next start.</summary>
    public void Restore(bool isDeclared)
    {
        foreach (BrokerMachine machine in history.Machines) machine.WhileDown = () => _brokers[machine.Id].Restore();
        history.Metadata.RollBackTo(_image);
        _restoreControllers(isDeclared ? RollbackEvidence.Declared : RollbackEvidence.None);
        _restoreModel();
    }
}
