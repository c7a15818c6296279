using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Deleting;

/// <summary>
/// Keeps the default retention from deleting records that were just acknowledged, such as an import of last month's events. Any other
/// retention was chosen and goes by timestamps alone, so lowering it frees a disk even where a replica has only just written its files.
/// </summary>
internal static class LateRecords
{
    /// <summary>When the segment was last written to, if it was already too old then; otherwise null.</summary>
    public static long? WrittenMs(LogState log, Segment segment, long wallClockMs)
    {
        LogConfig config = log.Config;
        if (config.RetentionMs != LogConfig.Default.RetentionMs || config.Tiering is not null || segment.SizeBytes == 0) return null;
        long writtenMs = log.Environment.Store.ModifiedMs(segment.PathOf(SegmentName.LogSuffix));

        // A file from a clock that was far ahead would hold back the whole log.
        return writtenMs <= wallClockMs + FutureSegment.ToleranceMs
            && RetentionPolicy.IsTooOld(config, segment.RetentionTimestampMs(), writtenMs) ? writtenMs : null;
    }
}
