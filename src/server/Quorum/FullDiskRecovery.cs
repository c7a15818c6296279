using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// What a node remembers while its disk is too full for the Raft core, which it restarts again and again from the state on disk. Its broker
/// needs the active controller just then, to hand over its partitions. Pure; used on the driver's thread only.
/// </summary>
internal sealed class FullDiskRecovery(int localId)
{
    private const long DelayMsMin = 50;
    private const long DelayMsMax = 1_000;
    private const long RelapseWindowMs = 10_000;

    private long _delayMs;
    private long _failedMs = -RelapseWindowMs;
    private Leadership _otherLeader = new(-1, QuorumStateRecord.NoLeader);

    /// <summary>When the core is started next.</summary>
    public long RestartMs => _failedMs + _delayMs;

    /// <summary>Notes that the core has failed. The first restart is at once, because a restarted leader resigns.</summary>
    /// <param name="seen">The leader and epoch that the core knew, which the disk may not have.</param>
    /// <returns>The leadership to announce until the restart.</returns>
    public Leadership Failed(Leadership seen, long nowMs)
    {
        _delayMs = nowMs - _failedMs >= RelapseWindowMs ? 0 : Math.Clamp(2 * _delayMs, DelayMsMin, DelayMsMax);
        _failedMs = nowMs;
        if (IsOutdated(seen)) return _otherLeader;
        bool isOther = seen.LeaderId != QuorumStateRecord.NoLeader && seen.LeaderId != localId;
        return isOther ? _otherLeader = seen : seen with { LeaderId = QuorumStateRecord.NoLeader };
    }

    /// <summary>Whether a restarted core is still in an earlier epoch than a leader that its predecessor knew.</summary>
    public bool IsOutdated(Leadership leadership) => leadership.Epoch < _otherLeader.Epoch;
}
