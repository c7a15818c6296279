namespace KafkaCompatBroker.Replication;

/// <summary>What the leader knows of one follower from its fetches.</summary>
/// <param name="replicaId">Broker id of the follower.</param>
public sealed class ReplicaProgress(int replicaId)
{
    // Not 0, which on the monotonic clock may be a moment ago.
    private const long LongAgoMs = long.MinValue / 2;

    private long _lastFetchMs;
    private long _leaderEndAtLastFetch;

    /// <summary>Broker id of the follower.</summary>
    public int ReplicaId { get; } = replicaId;

    /// <summary>The follower's log end offset; -1 before its first fetch.</summary>
    public long LogEndOffset { get; private set; } = -1;

    /// <summary>The follower's log start offset; -1 before its first fetch.</summary>
    public long LogStartOffset { get; private set; } = -1;

    /// <summary>Latest time at which the follower is known to have held all that the leader had, in milliseconds.</summary>
    public long LastCaughtUpMs { get; private set; }

    /// <summary>The broker epoch in the follower's last fetch; -1 when unknown (KIP-903).</summary>
    public long BrokerEpoch { get; private set; } = -1;

    /// <summary>Whether the broker was eligible for the ISR at its last fetch.</summary>
    public bool IsEligible { get; private set; }

    /// <summary>
    /// Whether the high watermark waits for the follower although it is not in the ISR. The follower keeps up, but could never join if the
    /// high watermark were always ahead of it.
    /// </summary>
    public bool IsJoining { get; internal set; }

    /// <summary>Resets the progress when this broker becomes leader. A follower in the ISR counts as caught up at this moment.</summary>
    /// <param name="isInSync">Whether the follower is in the ISR.</param>
    public void Reset(bool isInSync, long nowMs)
    {
        LogEndOffset = -1;
        LogStartOffset = -1;
        BrokerEpoch = -1;
        IsEligible = false;
        IsJoining = false;
        LastCaughtUpMs = isInSync ? nowMs : LongAgoMs;
        _lastFetchMs = 0;
        _leaderEndAtLastFetch = -1;
    }

    /// <summary>Notes a fetch of the follower.</summary>
    /// <param name="fetch">The state that the follower reports.</param>
    /// <param name="leaderLogEndOffset">The leader's log end offset at this moment.</param>
    /// <returns>Whether this fetch shows that the follower keeps up.</returns>
    public bool Fetched(in IncomingFetch fetch, long leaderLogEndOffset)
    {
        // A follower that always lags by the newest batch has still caught up with what was there at its previous fetch.
        bool isAtEnd = fetch.Offset >= leaderLogEndOffset;
        bool isAtPreviousEnd = _leaderEndAtLastFetch >= 0 && fetch.Offset >= _leaderEndAtLastFetch;
        if (isAtEnd || isAtPreviousEnd) LastCaughtUpMs = Math.Max(LastCaughtUpMs, isAtEnd ? fetch.NowMs : _lastFetchMs);

        // A fetch from before a restart says nothing about how much was written while the broker was down.
        bool keepsUp = isAtEnd || (isAtPreviousEnd && fetch.BrokerEpoch == BrokerEpoch);
        LogEndOffset = fetch.Offset;
        LogStartOffset = fetch.LogStartOffset;
        BrokerEpoch = fetch.BrokerEpoch;
        IsEligible = fetch.IsEligible;
        _lastFetchMs = fetch.NowMs;
        _leaderEndAtLastFetch = leaderLogEndOffset;
        return keepsUp;
    }

    /// <summary>
    /// Clamps timestamps to now. Otherwise, after the clock is set back, a lagging follower would stay in the ISR for that much longer.
    /// </summary>
    internal void ClampTimestamps(long nowMs)
    {
        LastCaughtUpMs = Math.Min(LastCaughtUpMs, nowMs);
        _lastFetchMs = Math.Min(_lastFetchMs, nowMs);
    }

    /// <summary>Whether the follower held everything within the last <paramref name="lagTimeMaxMs"/> milliseconds.</summary>
    /// <param name="lagTimeMaxMs"><c>replica.lag.time.max.ms</c>.</param>
    public bool IsCaughtUp(long leaderLogEndOffset, long nowMs, long lagTimeMaxMs) =>
        LogEndOffset == leaderLogEndOffset || nowMs - LastCaughtUpMs <= lagTimeMaxMs;
}
