using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Simulation.Replication.Compacted;

/// <summary>
/// Takes one replica of a compacted partition away at a time. The faults of <see cref="ClusterNemesis"/> are too short for a tombstone to
/// expire, and too frequent for a hold to end.
/// </summary>
internal sealed class CompactionHistory(ClusterHistory history) : Actor(history, Outside)
{
    private const int LongMs = 3_500;
    private const int TimeoutMs = 20_000;

    private readonly Cleaners _cleaners = new(history);

    public static TopicPartition Table { get; } = new("table", 0);

    private PartitionImage Placement => History.Metadata.Placement(Table);

    private bool IsInSync => Placement is { IsReassigning: false, Isr.Length: ClusterSwarm.ReplicationFactor }
        && Placement.Isr.All(id => LogOf(id) is { } log && log.LogEndOffset == LogOf(Placement.Leader)?.LogEndOffset);

    public async Task RunAsync()
    {
        await StartAsync();
        TableWriter writer = new(History);
        writer.Spawn(writer.RunAsync);
        for (int count = 0; count < 2; count++)
        {
            await SleepAsync(Random.Next(500, LongMs));
            await UntilAsync(() => IsInSync, "a replica does not catch up");
            int[] ids = [.. Placement.Replicas.OrderBy(_ => Random.Next())];
            var fault = Random.Pick<Func<BrokerMachine, int, Task>>([LeaveAsync, HideAbsenceAsync, RejoinBrieflyAsync, ReplaceAsync]);
            Tell($"{fault.Method.Name} {ids[0]} {ids[1]}");
            await fault(History.Machines[ids[0]], ids[1]);
        }

        writer.End();
        await UntilAsync(
            () => IsInSync && Placement.Isr.All(id => LogOf(id) is { HeldTombstones: null } log && log.HighWatermark == log.LogEndOffset),
            "a replica does not catch up, or a hold does not end");
        foreach (int id in Placement.Replicas) _cleaners.Checks.CheckContent(id, LogOf(id)!);
        End();
    }

    private async Task StartAsync()
    {
        History.Quorum.StartAll();
        Array.ForEach(History.Machines, machine => machine.Start());
        await UntilAsync(() => History.Machines.All(machine => History.Serving(machine.Id) is not null), "brokers do not start");
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = Table.Topic,
            NumPartitions = 1,
            ReplicationFactor = ClusterSwarm.ReplicationFactor,
            Configs =
            [
                new() { Name = "cleanup.policy", Value = "compact" },
                new() { Name = "segment.ms", Value = "400" },
                new() { Name = "delete.retention.ms", Value = "200" },
                new() { Name = "min.cleanable.dirty.ratio", Value = "0" },
                new() { Name = "min.insync.replicas", Value = "1" },
                new() { Name = "unclean.leader.election.enable", Value = "false" },
            ],
        };
        await History.Quorum.CallAsync(this, (controller, _) => controller.CreateTopics(new() { Topics = [topic] }));
        _cleaners.Begin();
        WriteNoOpRecords();
    }

    private void WriteNoOpRecords()
    {
        After(Cleaners.IntervalMs, WriteNoOpRecords);
        _ = History.Quorum.CallAsync(this, static (_, _) => new Decision<string>([new NoOpRecord()], ""));
    }

    private async Task LeaveAsync(BrokerMachine absent, int nextLeader)
    {
        History.IsFaulty = Random.Chance(500);
        Random.Pick<Action<int>>([absent.Kill, absent.Running!.StopFor, _ => absent.IsStalled = true])(LongMs);
        await SleepAsync(LongMs);
        History.IsFaulty = absent.IsStalled = false;
        await ElectAsync(nextLeader);
        await UntilAsync(() => IsInSync, "the absent replica does not return");
    }

    // A follower that gets no metadata goes on fetching, and still sees a complete ISR. It leads when the absent replica returns.
    private async Task HideAbsenceAsync(BrokerMachine absent, int stale)
    {
        await ElectAsync(Placement.Replicas.Except([absent.Id, stale]).Single());
        await SleepAsync(100);
        foreach (int controller in History.Quorum.Ids) History.Network.Cut(controller, stale);
        absent.Kill(LongMs + 1_500);
        await SleepAsync(LongMs);
        History.Network.Heal();
        await SleepAsync(1_000);
        await ElectAsync(stale);
    }

    private async Task RejoinBrieflyAsync(BrokerMachine absent, int nextLeader)
    {
        await LeaveAsync(absent, nextLeader);
        await SleepAsync(Random.Next(Cleaners.WriteBackMs));
        absent.LosePower(LongMs);
    }

    // The new replica gets values from a leader whose cleaner is behind, and the rest from one that has removed their tombstones.
    private async Task ReplaceAsync(BrokerMachine replaced, int nextLeader)
    {
        int firstLeader = Placement.Replicas.Except([replaced.Id, nextLeader]).Single();
        await ElectAsync(firstLeader);
        _cleaners.Paused = firstLeader;
        long halfway = LogOf(firstLeader)!.LogEndOffset + Random.Next(10);
        await SleepAsync(2 * LongMs);
        BrokerMachine added = Array.Find(History.Machines, machine => !Placement.Replicas.Contains(machine.Id)) ?? replaced;
        _cleaners.Checks.NoteNew(added.Id);
        if (added == replaced) replaced.Wipe(0);
        else await ReassignAsync([firstLeader, nextLeader, added.Id]);
        await UntilAsync(() => !Placement.Isr.Contains(added.Id), "the wiped replica stays in the ISR");
        _cleaners.Checks.NoteAssigned(added.Id, Placement.Replicas.Except([added.Id]).Select(LogOf).OfType<PartitionLog>());
        await UntilAsync(() => LogOf(added.Id)?.LogEndOffset >= halfway, "the new replica does not copy");
        added.IsStalled = true;
        if (Placement.IsReassigning && Random.Chance(500)) added.Kill(0);
        History.Machines[firstLeader].Kill(1_000);
        await SleepAsync(1_000);
        (added.IsStalled, _cleaners.Paused) = (false, null);
    }

    private async Task ElectAsync(int leader)
    {
        await ReassignAsync([.. Placement.Replicas.OrderBy(id => id != leader)]);
        await History.Quorum.CallAsync(this, static (controller, _) => controller.ElectLeaders(new() { TopicPartitions = null }));
    }

    private async Task ReassignAsync(int[] replicas) => await History.Quorum.CallAsync(this, (controller, _) =>
        controller.AlterPartitionReassignments(
            new() { Topics = [new() { Name = Table.Topic, Partitions = [new() { Replicas = replicas }] }] }));

    private PartitionLog? LogOf(int id) => History.Serving(id)?.Find(Table)?.Log;

    private async Task UntilAsync(Func<bool> isReached, string obstacle)
    {
        for (long untilMs = History.Timeline.NowMs + TimeoutMs; !isReached(); await SleepAsync(2))
        {
            if (History.Timeline.NowMs > untilMs) throw new InvariantViolation("Heals", obstacle);
        }
    }
}
