using KafkaCompatBroker.Simulation.Logs;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>
/// Checks that no background sync of a broker holds a lock of a log or the housekeeping thread. In some histories it also makes such syncs
/// slow: the whole cluster goes on inside the call, so the log is truncated, trimmed or closed, or the power is cut, during a flush.
/// </summary>
internal sealed class SlowSyncs(BrokerProcess broker)
{
    private const int SyncMs = 150;

    private Caller _caller;

    public enum Caller
    {
        /// <summary>Work that may wait for its own sync.</summary>
        Request,
        Housekeeping,
        Background,
        SlowBackground,
    }

    public void Run(Caller caller, Action work)
    {
        (Caller before, _caller) = (_caller, caller);
        broker.Machine.Disk.BeforeSync = OnSync;
        try
        {
            work();
        }
        finally
        {
            _caller = before;
        }
    }

    private void OnSync(string path)
    {
        if (_caller == Caller.Request) return;
        if (_caller == Caller.Housekeeping || broker.Logs.Logs.Any(static log => log.IsLockedByCurrentThread))
        {
            string held = _caller == Caller.Housekeeping ? "its housekeeping" : "a lock";
            broker.Fail(new InvariantViolation("NothingWaitsForASync", $"broker {broker.Id} holds {held} while it syncs {path}"));
        }
        else if (_caller == Caller.SlowBackground && broker.Random.Chance(300))
        {
            Run(Caller.Request, Wait);
        }
    }

    private void Wait()
    {
        int truncations = broker.Logs.Logs.Sum(static log => log.Truncations);
        Task over = broker.SleepAsync(broker.Random.Exponential(SyncMs));
        broker.History.Timeline.RunWhile(() => broker.IsAlive && broker.History.IsFaulty && !over.IsCompleted);
        broker.History.Note(Situation.EndedDuringSlowSync, !broker.IsAlive);
        if (!broker.IsAlive) throw new KilledException();
        broker.History.Note(Situation.TruncatedDuringSlowSync, broker.Logs.Logs.Sum(static log => log.Truncations) > truncations);
    }
}
