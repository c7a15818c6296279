using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Appending;

/// <summary>
/// Dates the segments into which a log copies history, so that its records expire here when they do at their source. Called under the
/// log's lock.
/// </summary>
internal sealed class CopyDates(LogState log)
{
    private const long HourMs = 3_600_000;

    private int _truncations;
    private long _endOffset = -1;
    private long _floorMs;
    private long _knownMs = -1;

    // While all that the log has copied is only a little past the retention: the last timestamp.
    private long? _tailMs;

    // When the segment got records that only their late arrival can have kept at the source; -1 if it has none.
    private long _lateMs = -1;

    /// <summary>The end of the last append that was dated.</summary>
    public long EndOffset => Volatile.Read(ref _endOffset);

    private bool Continues => _endOffset == log.LogEndOffset && _truncations == log.Truncations;

    /// <summary>
    /// Whether the source accepted the next batches so much later that they must not renew the segment of those before. That matters only
    /// for late records, because a segment also stays for its newest timestamp.
    /// </summary>
    public bool NeedsNewSegment(long acceptedMs) =>
        Continues && _knownMs >= 0 && acceptedMs - _knownMs > HourMs && log.Segments.Active.Largest.TimestampMs < _knownMs - HourMs;

    /// <summary>
    /// Call it before the append. A segment is never dated before the records that it had when the copying began. A later date of the
    /// same copying replaces an earlier one, which may have been an estimate.
    /// </summary>
    public void Prepare(Segment segment, in AssignedBatches batches)
    {
        if (segment.SizeBytes == 0 || !Continues) (_floorMs, _lateMs) = (segment.ReadAcceptedMs(), -1);
        if (log.Segments.SizeBytes == 0) _tailMs = batches.FirstTimestampMs;
        else if (!Continues) _tailMs = null;
    }

    /// <param name="acceptedMs">When the source accepted the batches that were just appended; negative if that is unknown.</param>
    public void Date(Segment segment, long acceptedMs, in AssignedBatches batches, long wallClockMs)
    {
        ExpiryTime now = log.Environment.ReadClock(wallClockMs);
        _knownMs = AgeLimit.IsPlausible(acceptedMs, now) ? acceptedMs : -1;
        if (_knownMs >= 0) _tailMs = null;
        else acceptedMs = Estimate(segment, batches, AgeLimit.Of(log.Config, now));
        Date(segment, Math.Min(Math.Max(acceptedMs, _floorMs), wallClockMs));
        _truncations = log.Truncations;
        Volatile.Write(ref _endOffset, log.LogEndOffset);
    }

    private static void Date(Segment segment, long acceptedMs) => segment.TakeAge(segment.AcceptedMsMax = acceptedMs);

    /// <summary>
    /// Records that are past the retention were kept because they arrived late. But the checks of retention are minutes apart, so every
    /// busy log begins with some. Those lead into the retention without a pause, and would hold back the whole log for a week.
    /// </summary>
    private long Estimate(Segment segment, in AssignedBatches batches, AgeLimit limit)
    {
        long nearMs = Math.Min(HourMs, log.Config.RetentionMs / 10);
        bool isLate = batches.LastTimestampMs < 0 || limit.IsOld(batches.LastTimestampMs);
        bool isTail = _tailMs is { } tailMs && !limit.IsOld(Deadlines.After(tailMs, nearMs)) && batches.FirstTimestampMs - nearMs <= tailMs;
        _tailMs = isTail && isLate ? batches.LastTimestampMs : null;

        // Old records also stay in a segment with newer ones, but an ordinary segment spans no more than segment.ms.
        long spanMs = Deadlines.After(log.Config.SegmentMs, nearMs);
        long oldestMs = Math.Min(batches.FirstTimestampMs, batches.LastTimestampMs);
        if (oldestMs >= 0 && limit.IsOld(Deadlines.After(oldestMs, spanMs))) _lateMs = limit.Now.WallClockMs;
        if (isLate) return limit.Now.WallClockMs;
        foreach (Segment earlier in isTail ? log.Segments.All[..^1] : [])
        {
            if (earlier.SizeBytes > 0) Date(earlier, earlier.Largest.TimestampMs);
        }

        return Math.Max(segment.Largest.TimestampMs, _lateMs);
    }
}
