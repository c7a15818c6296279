namespace KafkaCompatBroker.Replication;

/// <summary>What a damaged replica does next.</summary>
public enum RepairAction
{
    /// <summary>Nothing for now.</summary>
    Wait,

    /// <summary>It leaves the leadership to another in-sync replica.</summary>
    HandOver,

    /// <summary>It fetches the damaged offsets from the other replicas.</summary>
    Repair,
}

/// <summary>
/// Decides when a damaged replica hands over its leadership, when it tries a repair, and when it gives offsets up. One object lasts from
/// the discovery of damage until none is left. Pure; times are milliseconds of a monotonic clock.
/// </summary>
/// <param name="startedMs">When the damage was found.</param>
/// <param name="timeoutMs"><c>log.repair.timeout.ms</c>: how long to wait for replicas that do not respond; negative for no limit.</param>
public sealed class RepairSchedule(long startedMs, long timeoutMs)
{
    // The repair goes ahead without a controller; the other replicas can serve it as followers, too.
    private const long HandOverTimeoutMs = 5_000;

    // A replica that has just started may not serve what it has until its high watermark has caught up.
    private const long ConfirmationMs = 3_000;

    // A device may fail reads for a while, for example until its path has failed over.
    private const long UnreadableMsMin = 30_000;

    private const long FirstBackoffMs = 500;
    private const long BackoffMsMax = 10_000;

    private (int LeaderEpoch, long SinceMs)? _handOver;
    private int? _othersInSync;
    private long? _lackingSinceMs;
    private long? _unreadableSinceMs;
    private long _backoffMs = FirstBackoffMs;
    private long _retryMs = long.MinValue;

    /// <summary>Decides the next step.</summary>
    /// <param name="ledEpoch">The leader epoch in which the replica leads; null for a follower.</param>
    /// <param name="othersInSync">How many other replicas are in the ISR.</param>
    /// <param name="inSyncRequired"><c>min.insync.replicas</c>, at most the number of replicas.</param>
    public RepairAction Decide(int? ledEpoch, int othersInSync, int inSyncRequired, long nowMs)
    {
        // Consumers may be waiting, and the replica that has returned may be the one that the repair has waited for.
        if (othersInSync > _othersInSync) (_retryMs, _backoffMs) = (long.MinValue, FirstBackoffMs);
        _othersInSync = othersInSync;

        // Only once, or replicas with the same damage would pass the leadership around; and not if producers would be refused for it.
        if (ledEpoch is { } epoch && othersInSync >= Math.Max(1, inSyncRequired))
        {
            (int firstEpoch, long sinceMs) = _handOver ??= (epoch, nowMs);
            if (epoch == firstEpoch && nowMs - sinceMs < HandOverTimeoutMs) return RepairAction.HandOver;
        }

        return nowMs >= _retryMs ? RepairAction.Repair : RepairAction.Wait;
    }

    /// <summary>Whether damage may be repaired now. A follower waits for what is not committed: its leader may truncate it.</summary>
    /// <param name="isLeader">Whether the replica leads.</param>
    /// <param name="nextOffset">The offset after the last damaged one.</param>
    /// <param name="highWatermark">That of the replica.</param>
    public static bool IsRepairable(bool isLeader, long nextOffset, long highWatermark) => isLeader || nextOffset <= highWatermark;

    /// <summary>Decides about an offset that no replica has delivered.</summary>
    /// <param name="otherReplicas">How many other replicas the partition has.</param>
    /// <param name="unavailable">How many of them did not say whether they have it.</param>
    public bool MayGiveUp(int otherReplicas, int unavailable, long nowMs)
    {
        if (otherReplicas == 0) return true;
        if (unavailable == 0) return nowMs - (_lackingSinceMs ??= nowMs) >= ConfirmationMs;

        _lackingSinceMs = null;
        return timeoutMs >= 0 && nowMs - startedMs >= timeoutMs;
    }

    /// <summary>Whether bytes that the device cannot read have been tried for long enough to count as damaged for good.</summary>
    public bool IsUnreadableForGood(long nowMs)
        => nowMs - (_unreadableSinceMs ??= nowMs) >= (timeoutMs >= 0 ? Math.Min(timeoutMs, UnreadableMsMin) : UnreadableMsMin);

    /// <summary>An attempt has left damage behind.</summary>
    public void BackOff(long nowMs)
    {
        _retryMs = nowMs + _backoffMs;
        if (_lackingSinceMs + ConfirmationMs is { } confirmedMs && confirmedMs > nowMs) _retryMs = Math.Min(_retryMs, confirmedMs);
        _backoffMs = Math.Min(2 * _backoffMs, BackoffMsMax);
    }
}
