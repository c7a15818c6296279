namespace KafkaCompatBroker.Tiering.Catalog;

/// <summary>Decides when a full local segment is copied.</summary>
/// <param name="LagMs">remote.copy.lag.ms; negative if age never makes a segment due.</param>
/// <param name="LagBytes">remote.copy.lag.bytes; negative if size never does.</param>
public readonly record struct UploadPlan(long LagMs, long LagBytes)
{
    /// <summary>Records above the last stable offset may still be truncated or aborted, so they hold their segment back.</summary>
    public static bool IsStable(long nextOffset, long lastStableOffset) => nextOffset <= lastStableOffset;

    /// <summary>Whether a segment has waited long enough. One with a timestamp in the future does not wait.</summary>
    public bool IsDue(long maxTimestampMs, long newerBytes, long wallClockMs) =>
        LagMs == 0 || LagBytes == 0
        || (LagMs > 0 && (maxTimestampMs > wallClockMs || wallClockMs - maxTimestampMs >= LagMs))
        || (LagBytes > 0 && newerBytes >= LagBytes);
}
