namespace KafkaCompatBroker.Tiering.Catalog;

/// <summary>The offsets and epochs of a tiered replica at one moment.</summary>
/// <param name="LogStartOffset">The first offset that clients may read.</param>
/// <param name="LocalStartOffset">The first offset on the local disk; at least the log start offset.</param>
/// <param name="Lineage">Its epochs and log end offset.</param>
public sealed record ReplicaExtent(long LogStartOffset, long LocalStartOffset, EpochLineage Lineage)
{
    /// <summary>The epoch of the last record; -1 if the log has no records, or has lost their epochs.</summary>
    public int LastEpoch => LogStartOffset < Lineage.LogEndOffset ? Lineage.EpochOf(Lineage.LogEndOffset - 1) : -1;

    /// <summary>
    /// The offset up to which the metadata lists copies of the local records, without a gap. It is 0 if nothing was ever copied.
    /// </summary>
    public long CopiedEndOffset(RemoteSegments segments) => EndOfCopies(segments, static _ => true);

    /// <summary>
    /// The same for the copies that this broker has found in its store. Copying continues there.
    /// </summary>
    public long FoundEndOffset(RemoteSegments segments) => EndOfCopies(segments, static segment => segment.Presence == Presence.Found);

    /// <summary>The copies that this broker has to find in its store before <see cref="FoundEndOffset"/> can move on.</summary>
    public RemoteSegment[] CopiesToFind(RemoteSegments segments)
    {
        long found = Math.Max(LocalStartOffset, FoundEndOffset(segments));
        return [.. segments.All.Where(segment =>
            segment is { IsCopied: true, Presence: not Presence.Found } && segment.NextOffset > found && IsWhole(segment))];
    }

    /// <summary>Of the found copies that have an offset, the one that reaches furthest.</summary>
    public RemoteSegment? FoundCopyOf(RemoteSegments segments, long offset) => segments.Covering(offset)
        .Where(segment => segment.Presence == Presence.Found && IsWhole(segment)).MaxBy(static segment => segment.NextOffset);

    /// <summary>The first offset from the log start offset on that can be read from the store or from the disk.</summary>
    public long FirstReadableOffset(RemoteSegments segments)
    {
        if (LogStartOffset == LocalStartOffset) return LogStartOffset;
        RemoteSegment? first = segments.All.FirstOrDefault(segment => segment.IsCopied && Lineage.CommonEnd(segment) > LogStartOffset);
        return Math.Clamp(first?.StartOffset ?? LocalStartOffset, LogStartOffset, LocalStartOffset);
    }

    /// <summary>
    /// Where the log starts if its log start offset is stale: after a crash, or on a new leader that has not heard of the last expiry.
    /// Segments below the log start offset are deleted, so it does not pass one merely because that does not fit the epochs.
    /// </summary>
    public long CorrectedStartOffset(RemoteSegments segments)
    {
        long readable = FirstReadableOffset(segments);
        long expired = Math.Max(LogStartOffset, segments.DeletedEndOffset);
        RemoteSegment? passed = segments.All.TakeWhile(segment => segment.StartOffset < readable)
            .FirstOrDefault(segment => segment.IsCopied && segment.NextOffset > expired && segment.NextOffset <= readable);
        return passed is null ? readable : Math.Max(LogStartOffset, passed.StartOffset);
    }

    /// <summary>Whether a copied segment above the log start offset has none of this log's records, as after an unclean election.</summary>
    public bool DivergesFrom(RemoteSegment segment) =>
        segment.IsCopied && segment.NextOffset > LogStartOffset && Lineage.CommonEnd(segment) <= LogStartOffset;

    /// <summary>A segment of which only a part belongs to the log cannot restore a follower, so that part is copied again.</summary>
    public bool IsWhole(RemoteSegment segment) => Lineage.CommonEnd(segment) == segment.NextOffset;

    /// <summary>Whether copies that are whole, and not known to be missing, have a range of offsets.</summary>
    public bool HasWholeCopies(RemoteSegments segments, long from, long to) =>
        FollowCopies(segments, from, static segment => segment.Presence != Presence.Missing) >= to;

    /// <summary>Whether an unfinished copy has records of this log that no finished copy has.</summary>
    public bool Needs(RemoteSegments segments, RemoteSegment unfinished) =>
        IsWhole(unfinished) && !HasWholeCopies(segments, Math.Max(unfinished.StartOffset, LogStartOffset), unfinished.NextOffset);

    // Where the whole copies that follow each other from an offset on end.
    private long FollowCopies(RemoteSegments segments, long offset, Func<RemoteSegment, bool> counts)
    {
        while (segments.Covering(offset).Where(IsWhole).Where(counts).Max(static segment => (long?)segment.NextOffset) is { } further)
        {
            offset = further;
        }

        return offset;
    }

    private long EndOfCopies(RemoteSegments segments, Func<RemoteSegment, bool> counts)
    {
        long end = FollowCopies(segments, LocalStartOffset, counts);
        if (end > LocalStartOffset || segments.Covering(end - 1).Any(IsWhole)) return end;
        return Math.Min(segments.DeletedEndOffset, LogStartOffset);
    }
}
