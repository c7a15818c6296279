using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Tiering.Catalog;

/// <summary>The total retention of a tiered partition.</summary>
/// <param name="Age">What retention.ms deletes now. A segment counts as accepted when its copy started.</param>
/// <param name="RetentionBytes">retention.bytes; negative keeps everything.</param>
public readonly record struct RemoteRetention(AgeLimit Age, long RetentionBytes)
{
    /// <summary>The log start offset after the oldest remote segments have expired.</summary>
    /// <param name="segments">The partition's remote segments.</param>
    /// <param name="replica">The leader.</param>
    /// <param name="uncopiedBytes">The size of the local segments that are not in the store. The others must not count twice.</param>
    public long LogStartOffset(RemoteSegments segments, ReplicaExtent replica, long uncopiedBytes)
    {
        IEnumerable<RemotePart> parts = segments.From(replica.FirstReadableOffset(segments), replica.Lineage);
        bool mayBeTooLarge = RetentionBytes >= 0 && segments.CopiedBytes + uncopiedBytes > RetentionBytes;
        long excessBytes = mayBeTooLarge ? parts.Sum(static part => (long)part.Segment.SizeBytes) + uncopiedBytes - RetentionBytes : 0;
        long start = replica.LogStartOffset;
        foreach ((RemoteSegment segment, long endOffset) in parts)
        {
            bool isTooOld = Age.HasExpired(segment.MaxTimestampMs, segment.StartedMs, segment.FutureDate);
            if (!isTooOld && (excessBytes <= 0 || excessBytes < segment.SizeBytes)) break;
            excessBytes -= segment.SizeBytes;
            start = endOffset;
        }

        return start;
    }

    /// <summary>Notes which segments are dated in the future. Returns how many of those are new, and have expired timestamps.</summary>
    public int NoteFutureDates(RemoteSegments segments)
    {
        int count = 0;
        foreach (RemoteSegment segment in segments.All)
        {
            FutureDate? found = AgeLimit.FindFutureDate(segment.StartedMs, segment.FutureDate, Age.Now);
            if (found is not null && found != segment.FutureDate && Age.IsOld(segment.MaxTimestampMs)) count++;
            segment.FutureDate = found;
        }

        return count;
    }

    /// <summary>The oldest remote segment of the log, if its timestamp in the future holds retention.ms back.</summary>
    public FutureSegment? FindFutureSegment(RemoteSegments segments, ReplicaExtent replica) =>
        segments.From(replica.FirstReadableOffset(segments), replica.Lineage).FirstOrDefault() is ({ } oldest, var end)
            ? FutureSegment.Of(oldest.StartOffset, end, oldest.MaxTimestampMs, Age.Now.WallClockMs) : null;
}
