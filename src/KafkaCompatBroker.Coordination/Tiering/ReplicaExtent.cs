namespace KafkaCompatBroker.Coordination.Tiering;

/// <summary>The offsets and epochs of a tiered replica at one moment.</summary>
/// <param name="LogStartOffset">The first offset that clients may read.</param>
/// <param name="LocalStartOffset">The first offset on the local disk; at least the log start offset.</param>
/// <param name="Lineage">Its epochs and log end offset.</param>
public sealed record ReplicaExtent(long LogStartOffset, long LocalStartOffset, EpochLineage Lineage)
{
    /// <summary>
    /// The offset up to which local records are also in the store, without a gap. Local segments below it may be deleted, and copying
    /// continues there. It is 0 if nothing was ever copied.
    /// </summary>
    public long CopiedEndOffset(RemoteSegments segments)
    {
        long end = LocalStartOffset;
        while (WholeEndAt(segments, end) is { } further) end = further;
        if (end > LocalStartOffset || WholeEndAt(segments, end - 1) is not null) return end;
        return Math.Min(segments.DeletedEndOffset, LogStartOffset);
    }

    /// <summary>
    /// The first offset from the log start offset on that is in the store or on the disk. It is higher if the log start offset is stale:
    /// after a crash, or on a new leader that has not heard of the last expiry.
    /// </summary>
    public long FirstAvailableOffset(RemoteSegments segments)
    {
        if (LogStartOffset == LocalStartOffset || segments.Find(LogStartOffset, Lineage) is not null) return LogStartOffset;

        // Without the epochs of the remote part, no segment can be ruled out.
        RemoteSegment? first = segments.All.FirstOrDefault(segment => segment.IsCopied && segment.NextOffset > LogStartOffset
            && (!Lineage.Reaches(LogStartOffset) || Lineage.CommonEnd(segment) > LogStartOffset));
        return Math.Clamp(first?.StartOffset ?? LocalStartOffset, LogStartOffset, LocalStartOffset);
    }

    // A segment of which only a part belongs to the log cannot restore a follower, so that part is copied again.
    private long? WholeEndAt(RemoteSegments segments, long offset) => segments.Covering(offset)
        .Where(segment => Lineage.CommonEnd(segment) == segment.NextOffset).Max(static segment => (long?)segment.NextOffset);
}
