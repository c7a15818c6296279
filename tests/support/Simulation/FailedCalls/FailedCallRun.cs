using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Simulation.Logs;

namespace KafkaCompatBroker.Simulation.FailedCalls;

/// <summary>What follows the step in which a call has failed.</summary>
public enum Aftermath
{
    /// <summary>The process goes on, unless the log directory is offline.</summary>
    GoesOn,

    Kill,

    PowerLoss,
}

/// <summary>Takes a replica through appends, rolls, truncations, compaction and retention, while one call to its disk fails.</summary>
/// <param name="IsLeader">Whether the replica leads or follows.</param>
/// <param name="FlushesEveryAppend">flush.messages=1</param>
/// <param name="Failure">How the call fails.</param>
/// <param name="Aftermath">What follows.</param>
public sealed record FailedCallRun(bool IsLeader, bool FlushesEveryAppend, CallFailure Failure, Aftermath Aftermath)
{
    private static readonly (string Name, Func<ScriptedReplica, bool> Take)[] OfLeader =
    [
        ("append", static replica => replica.Produce(8)),
        ("housekeeping", static replica => replica.RunPeriodicTasks()),
        ("append more", static replica => replica.Produce(14)),
        ("compact", static replica => replica.Produce(14) && replica.Compact()),
        ("delete records", static replica => replica.Produce(18) && replica.DeleteRecords(before: 13)),
        ("retention", static replica => replica.RunPeriodicTasks()),
        ("append last", static replica => replica.Produce(20)),
    ];

    private static readonly (string Name, Func<ScriptedReplica, bool> Take)[] OfFollower =
    [
        ("copy", static replica => replica.Copy(10, highWatermark: 2)),
        ("housekeeping", static replica => replica.RunPeriodicTasks()),
        ("copy more", static replica => replica.Copy(12, highWatermark: 2)),
        ("truncate", static replica => replica.Diverge()),
        ("copy of the new leader", static replica => replica.Copy(14, highWatermark: 14)),
        ("compact", static replica => replica.Copy(14, highWatermark: 14) && replica.Compact()),
        ("start anew", static replica => replica.StartAnew(leaderStart: 24)),
        ("copy last", static replica => replica.StartAnew(leaderStart: 24) && replica.Copy(30, highWatermark: 30, leaderStart: 24)),
    ];

    /// <summary>Fails each call in turn. Returns the number of calls and the violations, each with the call that failed.</summary>
    /// <param name="step">1 for every call, 2 for every second one, and so on.</param>
    public (int Calls, IReadOnlyList<string> Violations) FailEachCall(int step)
    {
        List<string> violations = [];
        for (int call = 1; ; call += step)
        {
            string? failed = null;
            try
            {
                Run(call, ref failed);
                if (failed is null) return (call - step, violations);
            }
            catch (Exception violation) when (failed is not null)
            {
                violations.Add($"call {call}, {failed}: {(violation is InvariantViolation ? violation.Message : violation)}");
            }
        }
    }

    private static bool TryTake(Func<ScriptedReplica, bool> step, ScriptedReplica replica)
    {
        try
        {
            return step(replica);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static void Check(ScriptedReplica replica, string when)
    {
        PartitionView view = replica.View;
        (long start, long end) = (replica.Log.LogStartOffset, replica.Log.LogEndOffset);
        string? problem = null;
        replica.Disk.Failures.Suspended(() => problem =
            end < replica.ReportedEnd ? $"{replica.ReportedEnd} was reported"
            : (view.LogStartOffset, view.LogEndOffset, view.HighWatermark) != (start, end, replica.Log.HighWatermark)
                ? $"the replica has [{view.LogStartOffset}, {view.HighWatermark}, {view.LogEndOffset})"
            : replica.Expected.FindProblem(replica.Log, replica.CompactedEnd, replica.DeletedBefore));
        if (problem is not null) throw new InvariantViolation("State", $"{when} the log is [{start}, {end}), but {problem}");
    }

    private void Run(int call, ref string? failed)
    {
        ScriptedReplica replica = new(FlushesEveryAppend);
        replica.Disk.Failures.FailIn(call, Failure);
        foreach ((string name, Func<ScriptedReplica, bool> step) in IsLeader ? OfLeader : OfFollower)
        {
            bool isDone = TryTake(step, replica);
            if (replica.Disk.Failures.Failed is { } failure)
            {
                failed = $"{failure.Call} of {Path.GetFileName(failure.Path)} in '{name}'";
                Recover(replica, failure.Call, new SimulatedRandom((ulong)call));
                isDone = TryTake(step, replica) || TryTake(step, replica);
            }

            if (!isDone) throw new InvariantViolation("Heals", $"'{name}' fails on a healthy disk");
            if (failed is not null) Check(replica, $"after '{name}'");
        }

        replica.Disk.Failures.Suspended(() => Finish(replica));
    }

    private void Recover(ScriptedReplica replica, DiskCall call, SimulatedRandom random)
    {
        replica.Disk.Failures.Heal();
        bool isOffline = replica.Log.IsOffline;
        if (isOffline && call == DiskCall.Allocate && Failure != CallFailure.DeviceErrorOnce)
        {
            throw new InvariantViolation("FullIsNoFailure", "the log directory is offline");
        }

        if (!isOffline) Check(replica, "after the failure");
        if (!isOffline && Aftermath == Aftermath.GoesOn) return;

        replica.Restart(Aftermath == Aftermath.PowerLoss ? random : null);
        if (Aftermath == Aftermath.PowerLoss && !FlushesEveryAppend) replica.AcceptEnd();
        Check(replica, "after the restart");
    }

    private static void Finish(ScriptedReplica replica)
    {
        replica.RunPeriodicTasks();
        replica.RunPeriodicTasks();
        if (replica.Disk.Leftovers() is [_, ..] leftovers) throw new InvariantViolation("Leftovers", string.Join(' ', leftovers));
        replica.Restart(powerLoss: null);
        Check(replica, "after the last restart");
    }
}
