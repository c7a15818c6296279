using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Policies;

/// <summary>
/// What retention.ms deletes at one moment, locally and in the remote store. A segment expires at the later of two times: its newest
/// timestamp plus the retention, and the acceptance of its newest record plus <see cref="GuaranteedMs"/>. Both grow with the retention, so
/// a longer one never deletes earlier.
/// </summary>
/// <param name="TimestampMs">The oldest timestamp that keeps a segment.</param>
/// <param name="AcceptedMs">The oldest time of acceptance that keeps a segment.</param>
/// <param name="NoticedMs">The oldest time, by the monotonic clock, at which a <see cref="FutureDate"/> keeps a segment.</param>
public readonly record struct AgeLimit(long TimestampMs, long AcceptedMs, long NoticedMs, ExpiryTime Now)
{
    // Without a cap, files that were copied without their times would stay for a whole second retention, which may be years.
    private const long GuaranteedMsMax = 7 * 24 * 3_600_000L;

    /// <summary>How long a record stays after it was accepted, whatever its timestamp.</summary>
    public static long GuaranteedMs(long retentionMs) => Math.Min(retentionMs, GuaranteedMsMax);

    public static AgeLimit Of(LogConfig config, ExpiryTime now)
    {
        if (!RetentionPolicy.UsesTime(config)) return new(long.MinValue, long.MinValue, long.MinValue, now);
        long nowMs = now.For(config.RetentionMs);
        long guaranteedMs = GuaranteedMs(config.RetentionMs);
        return new(nowMs - config.RetentionPause.Extend(config.RetentionMs, nowMs), nowMs - guaranteedMs, now.NowMs - guaranteedMs, now);
    }

    /// <summary>When a segment expires unless it gets a newer record; null without a retention by time.</summary>
    public static long? ExpiresAtMs(LogConfig config, long timestampMs, long acceptedMs, long wallClockMs) =>
        !RetentionPolicy.UsesTime(config) ? null : Math.Max(
            Deadlines.After(timestampMs, config.RetentionPause.Extend(config.RetentionMs, wallClockMs)),
            Deadlines.After(acceptedMs, GuaranteedMs(config.RetentionMs)));

    /// <summary>Local retention of a tiered log goes by timestamps alone. It loses nothing, and a large restore waits for it.</summary>
    public static AgeLimit OfLocalCopy(long retentionMs, ExpiryTime now) =>
        new(retentionMs < 0 ? long.MinValue : now.For(retentionMs) - retentionMs, long.MaxValue, long.MaxValue, now);

    /// <summary>Whether a time of acceptance is known, and is no <see cref="FutureDate"/>.</summary>
    public static bool IsPlausible(long acceptedMs, ExpiryTime now) =>
        acceptedMs >= 0 && acceptedMs <= now.LatestMs + FutureSegment.ToleranceMs;

    /// <summary>Null if the time of acceptance is not in the future.</summary>
    /// <param name="known">The earlier result for the same segment, if there is one.</param>
    public static FutureDate? FindFutureDate(long acceptedMs, FutureDate? known, ExpiryTime now) =>
        acceptedMs < 0 || IsPlausible(acceptedMs, now) ? null : known?.AcceptedMs == acceptedMs ? known : new(acceptedMs, now.NowMs);

    public bool IsOld(long timestampMs) => timestampMs < TimestampMs;

    public bool IsNew(long acceptedMs) => acceptedMs >= AcceptedMs && IsPlausible(acceptedMs, Now);

    /// <param name="known">What was last noticed of the segment's date.</param>
    public bool HasExpired(long timestampMs, long acceptedMs, FutureDate? known = null) =>
        IsOld(timestampMs) && (FindFutureDate(acceptedMs, known, Now) is { } future ? future.NoticedMs < NoticedMs : !IsNew(acceptedMs));
}
