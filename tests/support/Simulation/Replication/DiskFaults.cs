using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>The disk faults of running brokers.</summary>
/// <param name="nemesis">Ends each fault after a while.</param>
/// <param name="tryDoubt">Whether the cluster survives one more broker that cannot prove that it has all its records.</param>
internal sealed class DiskFaults(Actor nemesis, Func<BrokerMachine, bool> tryDoubt)
{
    private const int OutageMs = 1_200;
    private const int CallsMax = 12;

    /// <summary>Faults that lose no data.</summary>
    public Action<BrokerMachine>[] Harmless => [Fill, FillAll, Freeze, FreezeSeveral, RefuseOneCall];

    /// <summary>Faults that take a log directory offline.</summary>
    public Action<BrokerMachine>[] Fatal => [FailSync, FailOneCall];

    private void Fill(BrokerMachine machine)
    {
        if (machine.Running is not { IsServing: true }) return;
        machine.Disk.IsFull = true;
        nemesis.After(nemesis.Random.Next(OutageMs), () => machine.Disk.IsFull = false);
    }

    private void FillAll(BrokerMachine _) => Array.ForEach(nemesis.History.Machines, Fill);

    private void Freeze(BrokerMachine machine)
    {
        if (machine.Running is not { IsServing: true }) return;
        machine.IsDiskFrozen = true;
        nemesis.After(nemesis.Random.Next(OutageMs), () => machine.IsDiskFrozen = false);
    }

    // As storage that several machines share.
    private void FreezeSeveral(BrokerMachine first)
    {
        foreach (BrokerMachine machine in nemesis.History.Machines.Where(other => other == first || nemesis.Random.Chance(800)))
        {
            Freeze(machine);
        }
    }

    private void RefuseOneCall(BrokerMachine machine)
    {
        if (machine.Running is { IsServing: true })
        {
            machine.Disk.Failures.FailIn(nemesis.Random.Next(1, CallsMax), CallFailure.NoSpaceOnce, spared: DiskCall.ChangeName);
        }
    }

    private void FailSync(BrokerMachine machine) => machine.Disk.FailsToSync |= machine.Running is not null && tryDoubt(machine);

    // The checks read the logs too.
    private void FailOneCall(BrokerMachine machine)
    {
        if (machine.Running is { IsServing: true } && tryDoubt(machine))
        {
            machine.Disk.Failures.FailIn(nemesis.Random.Next(1, CallsMax), CallFailure.DeviceErrorOnce, spared: DiskCall.Read);
        }
    }
}
