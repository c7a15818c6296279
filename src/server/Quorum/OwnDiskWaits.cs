using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Extends the core's timeouts by the time for which this node waits for its own disk. A leader, or its followers, may be silent because
/// they wait for a disk, so before a voter gives up on them it probes its own with a sync. If that is as slow, as on shared storage, an
/// election cures nothing. On a quick disk the timeouts stay as they are. Used on the driver's thread only.
/// </summary>
internal sealed class OwnDiskWaits(RaftOptions options)
{
    // One commit waits for the disk several times.
    private const int ProbesMax = 3;

    // The end of a timeout, which is not reached while a fetch merely waits for records.
    private readonly long _windowMs = (options.FetchTimeoutMs - (long)options.FetchWaitMs) * 2 / 3;
    private long _nextProbeMs;
    private long? _probeBeganMs;

    // A probe and a write may overlap, and that time counts once.
    private long _countedUntilMs;

    /// <summary>When the next probe is due; <see cref="long.MaxValue"/> if none is due before the timeout.</summary>
    public long ProbeDueMs(RaftNode node)
    {
        if (_probeBeganMs is not null || node.SilenceDeadlineMs is not { } deadlineMs) return long.MaxValue;
        long dueMs = Math.Max(_nextProbeMs, deadlineMs - _windowMs);
        return dueMs < deadlineMs ? dueMs : long.MaxValue;
    }

    public void ProbeBegan(long nowMs) => _probeBeganMs = nowMs;

    public void ProbeEnded(long nowMs) => (_probeBeganMs, _nextProbeMs) = (null, nowMs + (_windowMs / ProbesMax) + 1);

    /// <summary>Counts the time that a probe has taken so far. Call it before the core gets the time or a message.</summary>
    public void CountProbe(RaftNode node, long nowMs)
    {
        if (_probeBeganMs is not { } beganMs) return;
        if (node.SilenceDeadlineMs is not null) Count(node, beganMs, nowMs);
        _countedUntilMs = nowMs;
    }

    public void Count(RaftNode node, long beganMs, long nowMs)
    {
        node.ExtendTimeouts(nowMs - Math.Max(beganMs, _countedUntilMs));
        _countedUntilMs = nowMs;
    }
}
