using KafkaCompatBroker.Simulation.Replication.Clients;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>Brings faults, each history some kinds of them, and no more than the cluster promises to survive.</summary>
internal sealed class ClusterNemesis(ClusterHistory history, Administrator administrator) : Actor(history, Outside)
{
    private const int OutageMs = 1_200;

    private readonly List<Action<BrokerMachine>> _faults = [];

    private ClusterSwarm Swarm => History.Swarm;

    public void Begin()
    {
        DiskFaults disks = new(this, TryDoubt);
        Action<BrokerMachine>[] kinds =
        [
            Kill, KillWhileWriting, Stop, Pause, CutOff, CutOneWay, Stall, StepClock, KillController, Reassign, LeaveLastReplica,
            .. disks.Harmless,
        ];
        _faults.AddRange([Random.Pick(kinds), .. kinds.Where(_ => Random.Chance(400))]);
        if (Swarm.LosesPower) _faults.AddRange([CutPower, Random.Pick<Action<BrokerMachine>>([CutPower, Wipe, .. disks.Fatal])]);
        if (Swarm is { Brokers: > ClusterSwarm.ReplicationFactor, HasBalancer: false }) _faults.AddRange([Reassign, Reassign]);
        if (Swarm.DeletesRecords) _faults.AddRange([DeleteRecords, DeleteRecords]);
        if (Swarm.RollsBack) new RolledBackDisks(History, TryDoubt).Begin();
        After(Random.Next(400), Strike);
    }

    /// <summary>Clocks stay as they are.</summary>
    public void Heal()
    {
        Tell($"heals");
        End();
        History.Network.Heal();
        History.Quorum.StartAll();
        foreach (BrokerMachine machine in History.Machines)
        {
            machine.IsStalled = false;
            machine.HealDisk();
            machine.Life.DieIn(0);
            machine.Start();
        }
    }

    private void Strike()
    {
        int leader = History.Metadata.Placement(Random.Pick(History.Partitions)).Leader;
        BrokerMachine machine = leader >= 0 && Random.Chance(400) ? History.Machines[leader] : Random.Pick(History.Machines);
        Action<BrokerMachine> fault = Random.Pick(_faults);
        if (History.Tell is not null) Tell($"{fault.Method.Name} {machine.Id}");
        fault(machine);
        After(Random.Exponential(Swarm.CalmMs), Strike);
    }

    // Fewer than min.insync.replicas brokers at a time may be unable to prove that they have all their records.
    private bool TryDoubt(BrokerMachine machine)
    {
        if (!Swarm.LosesPower || Swarm.Settings.Flushes || Swarm.Settings.ElectsUnclean) return true;
        foreach (BrokerMachine other in History.Machines)
        {
            other.IsInDoubt &= other.Running is not { IsDoomed: false } broker || !History.Metadata.IsInSyncEverywhere(broker);
        }

        if (History.Machines.Count(other => other.IsInDoubt || other == machine) >= Swarm.Settings.MinInSync) return false;
        machine.Running?.IsDoomed = true;
        return machine.IsInDoubt = true;
    }

    // A broker that is killed before it learns its new epoch reports the previous one, which the controller does not accept as proof.
    private void Kill(BrokerMachine machine)
    {
        if (machine.Running is { Epoch: >= 0 } || TryDoubt(machine)) machine.Kill(Random.Next(OutageMs));
    }

    private void KillWhileWriting(BrokerMachine machine)
    {
        if (machine.Running is { IsServing: true } && TryDoubt(machine)) machine.Life.DieIn(Random.Next(1, 8));
    }

    private void Stop(BrokerMachine machine) => History.Serving(machine.Id)?.StopFor(Random.Next(OutageMs));

    private void CutPower(BrokerMachine machine)
    {
        foreach (BrokerMachine each in Swarm.Settings.Flushes && Random.Chance(500) ? History.Machines : [machine])
        {
            if (TryDoubt(each)) each.LosePower(Random.Next(OutageMs));
        }
    }

    private void Wipe(BrokerMachine machine)
    {
        if (!Swarm.Settings.Flushes && TryDoubt(machine)) machine.Wipe(Random.Next(OutageMs));
    }

    // The other brokers stop or are killed first; then the last one loses its unflushed data, and is the first to come back.
    private void LeaveLastReplica(BrokerMachine last)
    {
        foreach (BrokerMachine other in History.Machines.Where(other => other != last && History.Serving(other.Id) is not null))
        {
            if (Random.Chance(500)) other.Kill(OutageMs + Random.Next(400));
            else other.Running!.StopFor(OutageMs + Random.Next(400));
        }

        After(Random.Next(300, 800), () =>
        {
            if (Swarm.LosesPower && TryDoubt(last)) last.LosePower(Random.Next(100));
        });
    }

    private void Pause(BrokerMachine machine) => machine.Running?.PausedUntilMs = History.Timeline.NowMs + Random.Next(OutageMs);

    // Cuts a broker off from the controllers, and perhaps from the other brokers; clients still reach it.
    private void CutOff(BrokerMachine machine)
    {
        foreach (int other in History.Quorum.Ids.Concat(Enumerable.Range(0, Random.Next(2) * Swarm.Brokers)))
        {
            History.Network.Cut(machine.Id, other);
            History.Network.Cut(other, machine.Id);
        }

        After(Random.Next(2 * OutageMs), History.Network.Heal);
    }

    private void CutOneWay(BrokerMachine machine)
    {
        int[] nodes = [Outside, .. History.Quorum.Ids, .. Enumerable.Range(0, Swarm.Brokers)];
        History.Network.Cut(machine.Id, Random.Pick(nodes));
        History.Network.Cut(Random.Pick(nodes), Random.Pick(nodes));
        After(Random.Next(2 * OutageMs), History.Network.Heal);
    }

    private void Stall(BrokerMachine machine)
    {
        machine.IsStalled = true;
        After(Random.Next(OutageMs), () => machine.IsStalled = false);
    }

    private void StepClock(BrokerMachine machine) => machine.Clock.AheadMs = Random.Next(-1_000, 1_000) * Random.Pick([1, 600]);

    private void KillController(BrokerMachine _)
    {
        History.Quorum.Guess(Random)?.End();
        After(Random.Next(OutageMs), History.Quorum.StartAll);
    }

    private void Reassign(BrokerMachine _) => Spawn(administrator.ReassignAsync);

    private void DeleteRecords(BrokerMachine _) => Spawn(administrator.DeleteRecordsAsync);
}
