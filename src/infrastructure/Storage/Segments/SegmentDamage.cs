using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The damage that is known of one segment, in order of position. The ranges never change, so readers need no lock.</summary>
internal sealed class SegmentDamage(DamagedRange[] ranges)
{
    private int _loggedCount;

    public static SegmentDamage None { get; } = new([]);

    public IReadOnlyList<DamagedRange> Ranges => ranges;

    public bool IsEmpty => ranges.Length == 0;

    /// <summary>Whether the device refused to read some of the bytes.</summary>
    public bool HasBadSectors { get; init; }

    /// <summary>Logs the ranges, unless that was done before.</summary>
    public void LogOnce(ILogger logger, string path)
    {
        if (Interlocked.Exchange(ref _loggedCount, ranges.Length) == ranges.Length) return;
        foreach (DamagedRange range in ranges)
        {
            DamageLog.Found(logger, range.FirstOffset, range.LastOffset, path, range.SizeBytes, range.Position);
        }
    }

    /// <summary>What is known after another scan: this object if that has found the same. No scan sees offsets without bytes.</summary>
    public SegmentDamage After(DamagedRange[] found, bool hasBadSectors)
    {
        IEnumerable<DamagedRange> missing = ranges.Where(range => range.SizeBytes == 0
            && !Array.Exists(found, other => other.FirstOffset < range.NextOffset && other.NextOffset > range.FirstOffset));
        return With([.. found.Concat(missing).OrderBy(static range => range.FirstOffset)], hasBadSectors);
    }

    public bool HasOffset(long offset)
    {
        foreach (DamagedRange range in ranges)
        {
            if (offset >= range.FirstOffset && offset < range.NextOffset) return true;
        }

        return false;
    }

    /// <summary>The end of the damage that covers a position; the position itself when no damage covers it.</summary>
    public int Skip(int position)
    {
        foreach (DamagedRange range in ranges)
        {
            position = position >= range.Position && position < range.EndPosition ? range.EndPosition : position;
        }

        return position;
    }

    /// <summary>Where the first damage at or after a position begins; <see cref="int.MaxValue"/> when none follows.</summary>
    public int NextFrom(int position)
    {
        foreach (DamagedRange range in ranges)
        {
            if (range.Position >= position) return range.Position;
        }

        return int.MaxValue;
    }

    /// <summary>The start of the damage that ends at a position; the position itself when no damage ends there.</summary>
    public int SkipBackwards(int position)
    {
        for (int at = ranges.Length - 1; at >= 0; at--)
        {
            position = ranges[at].EndPosition == position ? ranges[at].Position : position;
        }

        return position;
    }

    /// <summary>What remains when the file is truncated at a position.</summary>
    public SegmentDamage Before(int position)
        => IsEmpty ? this : With([.. ranges.Where(range => range.Position < position && range.EndPosition <= position)], HasBadSectors);

    /// <summary>What remains when the offsets from one on belong to another segment. Damaged bytes stay.</summary>
    public SegmentDamage Below(long offset) => With(
        [
            .. ranges.Where(range => range.SizeBytes > 0 || range.FirstOffset < offset)
                .Select(range => range with { NextOffset = Math.Min(range.NextOffset, offset) }),
        ],
        HasBadSectors);

    private SegmentDamage With(DamagedRange[] others, bool hasBadSectors)
        => others.AsSpan().SequenceEqual(ranges) && hasBadSectors == HasBadSectors ? this : new(others) { HasBadSectors = hasBadSectors };
}
