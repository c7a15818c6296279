using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Replication;

/// <summary>What a broker knows of a partition when it decides about its faulty replica.</summary>
/// <param name="IsLeader">Whether the replica leads.</param>
/// <param name="OthersInSync">How many other replicas are in the ISR.</param>
/// <param name="OthersWriting">How many of those have reported nothing against their directories.</param>
/// <param name="InSyncRequired"><c>min.insync.replicas</c>, at most the number of replicas.</param>
/// <param name="IsCheckedByController">
/// Whether the controller checks the request against what all brokers report. That of Apache Kafka grants every one.
/// </param>
public readonly record struct WithdrawalFacts(
    bool IsLeader, int OthersInSync, int OthersWriting, int InSyncRequired, bool IsCheckedByController);

/// <summary>
/// Decides when a replica with a fault requests to leave the ISR (<see cref="EarlyLeave"/>), and when it returns. Pure and not
/// thread-safe; times are milliseconds of a monotonic clock.
/// </summary>
public sealed class ReplicaWithdrawal
{
    // A replica that the partition has called back must not leave again as soon as another one has joined.
    private const long PauseAfterForcedReturnMs = 60_000;

    private const long FirstBackoffMs = 100;
    private const long BackoffMsMax = 5_000;

    // The pause that follows the controller's next refusal.
    private long _backoffMs = FirstBackoffMs;

    // The replica requests no withdrawal before this time, after a refusal or a forced return.
    private long _withdrawsFromMs = long.MinValue;

    /// <summary>The faults that are reported and not cleared.</summary>
    public ReplicaFaults Faults { get; private set; }

    /// <summary>Whether the replica should be out of the ISR now.</summary>
    public bool ShouldLeaveIsr { get; private set; }

    /// <summary>Whether the replica led at the last decision.</summary>
    public bool IsLeader { get; private set; }

    /// <summary>Whether this object holds no state that is still needed.</summary>
    public bool CanBeDiscarded => Faults == ReplicaFaults.None && !ShouldLeaveIsr;

    /// <summary>Adds faults.</summary>
    public void Report(ReplicaFaults faults) => Faults |= faults;

    /// <summary>Removes faults.</summary>
    public void Clear(ReplicaFaults faults) => Faults &= ~faults;

    /// <summary>Updates <see cref="ShouldLeaveIsr"/>.</summary>
    /// <param name="facts">The state of the partition.</param>
    /// <returns>True when <see cref="ShouldLeaveIsr"/> changed.</returns>
    public bool Decide(in WithdrawalFacts facts, long nowMs)
    {
        IsLeader = facts.IsLeader;
        int required = EarlyLeave.OthersRequired(facts.InSyncRequired);

        // A damaged replica still takes records. It leaves only where there is no other way to hand over.
        ReplicaFaults reasons = Faults & ~ReplicaFaults.MissedTombstones;
        bool hasReason = (facts.IsCheckedByController ? reasons & ~ReplicaFaults.Damaged : reasons) != ReplicaFaults.None;
        if (!ShouldLeaveIsr)
        {
            // Without a check, all replicas could leave at the same moment. That cannot happen if only the leader may leave, and does no
            // harm if min.insync.replicas keeps a single replica from acknowledging.
            bool isSafe = facts.IsCheckedByController || facts.IsLeader || facts.InSyncRequired > 1;
            ShouldLeaveIsr = hasReason && isSafe && facts.OthersWriting >= required && nowMs >= _withdrawsFromMs;
            if (ShouldLeaveIsr && facts.OthersInSync < required)
            {
                throw new InvalidOperationException($"A replica would withdraw although too few others are in sync: {facts}.");
            }

            return ShouldLeaveIsr;
        }

        if (hasReason && facts.OthersInSync >= required) return false;
        ShouldLeaveIsr = false;
        if (hasReason) _withdrawsFromMs = nowMs + PauseAfterForcedReturnMs;
        return true;
    }

    /// <summary>The controller keeps the replica in the ISR, perhaps only until it has heard from the other brokers.</summary>
    public void Refused(long nowMs)
    {
        ShouldLeaveIsr = false;
        _withdrawsFromMs = nowMs + _backoffMs;
        _backoffMs = Math.Min(2 * _backoffMs, BackoffMsMax);
    }
}
