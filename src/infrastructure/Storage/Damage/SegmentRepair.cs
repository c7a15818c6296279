using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Damage;

/// <summary>
/// The repair of one segment. For each of <see cref="Ranges"/> in turn the caller gives what belongs there, in order of offsets, and then
/// commits; the log does not change before. Works by offsets, so the batches may come from a replica that is compacted differently.
/// </summary>
public sealed class SegmentRepair : IDisposable
{
    private readonly SegmentPatch _patch;
    private readonly SegmentRewrite _rewrite;
    private readonly Action<LostRange> _noteLost;

    internal SegmentRepair(SegmentPatch patch, SegmentRewrite rewrite, Action<LostRange> noteLost)
    {
        _patch = patch;
        _rewrite = rewrite;
        _noteLost = noteLost;
    }

    public long BaseOffset => _patch.Segment.BaseOffset;

    public IReadOnlyList<DamagedRange> Ranges => _patch.Damage.Ranges;

    /// <summary>What will be reported as lost, in order.</summary>
    public IReadOnlyList<LostRange> Lost => _patch.Lost;

    /// <summary>Whether the device failed to read some of the bytes. That may pass; the commit reads them once more.</summary>
    public bool HasBadSectors => _patch.Damage.HasBadSectors;

    /// <summary>Adds one intact batch that lies inside a range.</summary>
    /// <exception cref="DiskFullException">There is no room.</exception>
    public void Add(ReadOnlySpan<byte> batch) => _patch.Add(batch);

    /// <summary>Fills a whole range from its own bytes if only the header fields that no checksum covers are damaged.</summary>
    /// <exception cref="DiskFullException">There is no room.</exception>
    public bool TryRestoreHeader(in DamagedRange range) => _patch.TryRestoreHeader(range);

    /// <summary>Gives up offsets inside a range; the end is exclusive.</summary>
    /// <exception cref="DiskFullException">There is no room.</exception>
    public void GiveUp(long firstOffset, long nextOffset) => _patch.GiveUp(firstOffset, nextOffset);

    /// <summary>Reports a range as lost and keeps its bytes, although the batches that are added next fill a part of it.</summary>
    public void ExpectIncomplete(in DamagedRange range) => _patch.NoteLost(range.FirstOffset, range.NextOffset);

    /// <summary>
    /// Replaces the segment durably. False when the repair has to be begun again: the log was truncated or is being compacted, the segment
    /// is gone, its damage has changed, or it had to be split because the batches span more offsets than a segment can.
    /// </summary>
    /// <exception cref="IOException">There is no room, or a file failed.</exception>
    public bool TryCommit()
    {
        _patch.Finish();
        if (!_rewrite.TryReplace(_patch)) return false;

        _patch.Lost.ForEach(_noteLost);
        return true;
    }

    public void Dispose() => _patch.Dispose();
}
