namespace KafkaCompatBroker.Coordination.Partitions;

/// <summary>
/// Decides when a replica with a fault leaves the ISR, and with it the leadership, and when it returns. It leaves only while the partition
/// can do without it, so that replicas which all have a fault do not pass the leadership around. Pure and not thread-safe; times are
/// milliseconds of a monotonic clock.
/// </summary>
public sealed class ReplicaWithdrawal
{
    // A disk that fails again soon has to stay healthy for longer each time.
    private const long FirstProbationMs = 2_000;
    private const long ProbationMsMax = 300_000;
    private const int ProbationGrowth = 4;
    private const long RelapseWindowMs = 600_000;

    // Replicas that leave at the same moment all find the ISR too small and return; they must not repeat that at once.
    private const long PauseAfterForcedReturnMs = 60_000;

    private long _probationMs;
    private long _healthySinceMs;
    private long _returnedMs;
    private long _withdrawsFromMs = long.MinValue;

    /// <summary>The faults that are reported and not cleared.</summary>
    public ReplicaFaults Faults { get; private set; }

    /// <summary>Whether the replica should be out of the ISR now.</summary>
    public bool IsWanted { get; private set; }

    /// <summary>Adds faults.</summary>
    /// <param name="faults">The faults.</param>
    public void Report(ReplicaFaults faults) => Faults |= faults;

    /// <summary>Removes faults; the probation begins when none is left.</summary>
    /// <param name="faults">The faults.</param>
    /// <param name="nowMs">The time.</param>
    public void Clear(ReplicaFaults faults, long nowMs)
    {
        if ((Faults & faults) == 0) return;
        Faults &= ~faults;
        _healthySinceMs = nowMs;
    }

    /// <summary>Updates <see cref="IsWanted"/>.</summary>
    /// <param name="othersInSync">How many other replicas are in the ISR.</param>
    /// <param name="inSyncRequired"><c>min.insync.replicas</c>, at most the number of replicas.</param>
    /// <param name="nowMs">The time.</param>
    /// <returns>True when <see cref="IsWanted"/> changed.</returns>
    public bool Decide(int othersInSync, int inSyncRequired, long nowMs)
    {
        // Leaving for a slow or full disk gains nothing if producers are then refused; corrupt batches must not be served at all.
        bool isDispensable = othersInSync >= (Faults.HasFlag(ReplicaFaults.Damaged) ? 1 : Math.Max(1, inSyncRequired));
        if (!IsWanted)
        {
            if (Faults == ReplicaFaults.None || !isDispensable || nowMs < _withdrawsFromMs) return false;
            bool isRelapse = _probationMs > 0 && nowMs - _returnedMs < RelapseWindowMs;
            _probationMs = isRelapse ? Math.Min(_probationMs * ProbationGrowth, ProbationMsMax) : FirstProbationMs;
            IsWanted = true;
            return true;
        }

        if (isDispensable && (Faults != ReplicaFaults.None || nowMs - _healthySinceMs < _probationMs)) return false;
        Return(nowMs);
        return true;
    }

    /// <summary>Ends the withdrawal whatever the faults are: the partition needs the replica.</summary>
    /// <param name="nowMs">The time.</param>
    public void Return(long nowMs)
    {
        IsWanted = false;
        _returnedMs = nowMs;
        if (Faults != ReplicaFaults.None) _withdrawsFromMs = nowMs + PauseAfterForcedReturnMs;
    }

    /// <summary>Whether this object holds no state that is still needed.</summary>
    /// <param name="nowMs">The time.</param>
    public bool CanBeDiscarded(long nowMs) =>
        Faults == ReplicaFaults.None && !IsWanted && (_probationMs == 0 || nowMs - _returnedMs >= RelapseWindowMs);
}
