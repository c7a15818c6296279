using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>One partition of a backup that is being written: the objects of the previous point, and those of this run.</summary>
/// <param name="earlier">The partition in the previous point; null if it is new.</param>
public sealed class BackupLog(PointPartition? earlier)
{
    // A partition with more and smaller objects is copied again, because every restore point lists all of its objects.
    private const int FewObjects = 24;
    private const int SmallObjectBytes = 256 * 1024;

    private readonly List<LogObject> _objects = [.. earlier?.Objects ?? []];
    private bool _isRestarted;
    private bool _isReplaced;
    private long? _firstTombstone = earlier is { Objects.Count: > 0 } ? earlier.FirstTombstone : CopiedTombstones.None;
    private long? _firstMarkedTombstone = earlier?.FirstMarkedTombstone;
    private bool _hasAddedAppliedTombstone;
    private long _renewedAtMs = earlier?.RenewedAtMs ?? 0;

    public bool IsCompacted { get; init; }

    public CopiedLog Copied { get; private set; } = new(new(earlier?.Start ?? 0, earlier?.End ?? 0), earlier?.LastBatch);

    public IReadOnlyList<LogObject> Objects => _objects;

    /// <inheritdoc cref="PointPartition.MayLackTombstones"/>
    public bool MayLackTombstones { get; private set; } = earlier?.MayLackTombstones == true;

    /// <summary>Whether many runs have each added little. A new copy joins those objects, which every point has to name.</summary>
    public bool IsFragmented => _objects.Count > FewObjects && _objects.Average(static each => each.Bytes) < SmallObjectBytes;

    /// <summary>Whether the objects of a compacted partition have grown to more than twice what the source still has.</summary>
    public bool IsWorthRestarting(long sourceBytes) =>
        _objects.Count > 1 && _objects.Sum(static each => (long)each.Bytes) > 2 * sourceBytes;

    /// <summary>Whether the objects of a compacted partition may have tombstones that nobody has noted.</summary>
    public bool HasUnknownTombstones => IsCompacted && _firstTombstone is null;

    /// <summary>Whether a new copy has to drop values that the source has erased.</summary>
    public bool TryRenew(LogRead source, long timeMs)
    {
        if (!MayRenew(timeMs)) return false;
        bool isDue = (_firstTombstone is >= 0 and var offset && CopiedTombstones.IsApplied(offset, source))
            || (_firstMarkedTombstone is { } marked && CopiedTombstones.IsGone(marked, source));
        if (isDue) _renewedAtMs = timeMs;
        return isDue;
    }

    /// <summary>Whether the source had applied the first tombstone before this pass added it to earlier objects.</summary>
    public bool NeedsRenewal(long timeMs) => _hasAddedAppliedTombstone && MayRenew(timeMs);

    /// <summary>Begins a new copy, at most once in a run. Older points keep the earlier objects.</summary>
    /// <param name="isReplaced">Whether the source no longer continues them.</param>
    public bool TryRestart(bool isReplaced)
    {
        if (_isRestarted) return false;
        _isRestarted = true;
        _isReplaced = isReplaced;
        MayLackTombstones = false;
        (_firstTombstone, _firstMarkedTombstone, _hasAddedAppliedTombstone) = (CopiedTombstones.None, null, false);
        _objects.Clear();
        Copied = new(default, null);
        return true;
    }

    /// <summary>
    /// Notes that compaction has removed offsets before they were copied. If the objects are from an earlier run, these may have been
    /// tombstones for their keys: delete.retention.ms may have been lowered and set back since.
    /// </summary>
    /// <param name="firstPointMs">The time of the first point that this run has read.</param>
    public void NoteGap(long firstPointMs) => MayLackTombstones |= ContinuesEarlierRun(firstPointMs);

    public bool ContinuesEarlierRun(long firstPointMs) =>
        !_isRestarted && earlier is { Objects.Count: > 0 } && earlier.CompleteAtMs < firstPointMs;

    /// <summary>Notes a piece that is durable; <paramref name="stored"/> is null if it needed no object.</summary>
    public void Add(Piece piece, (LogObject Object, BatchMark LastBatch)? stored)
    {
        if (stored is { } added) _objects.Add(added.Object);
        Copied = new(piece.Range, stored?.LastBatch ?? Copied.LastBatch);
        if (_firstTombstone == CopiedTombstones.None && stored is not null) NoteTombstones(piece);
    }

    /// <summary>The partition in the new point. A new copy that has failed does not take the place of the earlier one.</summary>
    public PointPartition Finish(string? problem, long timeMs)
    {
        if (problem is not null && _isRestarted && earlier is not null) return earlier with { Problem = problem, IsReplaced = false };
        LogRange range = Copied.Range;
        return new(range.Start, range.End)
        {
            Problem = problem,
            CompleteAtMs = problem is null || earlier is null ? timeMs : earlier.CompleteAtMs,
            IsReplaced = _isReplaced,
            MayLackTombstones = MayLackTombstones,
            FirstTombstone = !IsCompacted && _firstTombstone == CopiedTombstones.None ? null : _firstTombstone,
            FirstMarkedTombstone = _firstMarkedTombstone,
            RenewedAtMs = _renewedAtMs,
            Objects = _objects.FindAll(stored => stored.NextOffset > range.Start),
            LastBatch = range.IsEmpty ? null : Copied.LastBatch,
        };
    }

    private bool MayRenew(long timeMs) => Math.Abs(timeMs - _renewedAtMs) >= CopiedTombstones.RenewalMsMin;

    private void NoteTombstones(Piece piece)
    {
        bool isFullCopy = _isRestarted || earlier is not { Objects.Count: > 0 };
        _firstTombstone = IsCompacted ? CopiedTombstones.FindFirst(piece, hasHorizon: isFullCopy ? false : null) : null;
        if (!IsCompacted || (isFullCopy && _firstMarkedTombstone is not null)) return;
        if (CopiedTombstones.FindFirst(piece, hasHorizon: true) is not (>= 0 and var marked)) return;
        if (isFullCopy) _firstMarkedTombstone = marked;
        else _hasAddedAppliedTombstone = true;
    }
}
