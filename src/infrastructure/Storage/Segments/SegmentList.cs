using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// The segments of a log, oldest first, never empty. Changed under the log's lock by replacing the array, so that readers need no lock.
/// </summary>
internal sealed class SegmentList
{
    private Segment[] _segments = [];
    private KnownEpochs? _epochs;

    public ReadOnlySpan<Segment> All => Volatile.Read(ref _segments);

    public Segment First => Volatile.Read(ref _segments)[0];

    /// <summary>The segment that is appended to.</summary>
    public Segment Active => Volatile.Read(ref _segments)[^1];

    public long SizeBytes
    {
        get
        {
            long size = 0;
            foreach (Segment segment in All)
            {
                size += segment.SizeBytes;
            }

            return size;
        }
    }

    /// <summary>
    /// Index in <paramref name="segments"/> of the last segment that begins at or below the offset; -1 when there is none.
    /// </summary>
    public static int Floor(ReadOnlySpan<Segment> segments, long offset)
    {
        BinarySearch search = new(segments.Length);
        while (!search.IsDone) search.Narrow(segments[search.Middle].BaseOffset <= offset);
        return search.Passing - 1;
    }

    public bool Contains(Segment segment) => All is var all && Floor(all, segment.BaseOffset) is >= 0 and var at && all[at] == segment;

    /// <summary>Gives all segments, and those that join later, their <see cref="Segment.Epochs"/>.</summary>
    public void CheckEpochsBy(KnownEpochs epochs)
    {
        _epochs = epochs;
        Publish(_segments);
    }

    public void Add(Segment segment) => Publish([.. _segments, segment]);

    public void Replace(Segment[] segments) => Publish(segments);

    /// <summary>Puts one segment in the place of neighbouring ones.</summary>
    public void Exchange(Segment[] old, Segment replacement)
    {
        int from = Array.IndexOf(_segments, old[0]);
        Publish([.. _segments[..from], replacement, .. _segments[(from + old.Length)..]]);
    }

    /// <summary>Takes the oldest segments out.</summary>
    public Segment[] RemoveFirst(int count)
    {
        Segment[] removed = _segments[..count];
        Publish(_segments[count..]);
        return removed;
    }

    /// <summary>Takes the segments that begin after the offset out.</summary>
    public Segment[] RemoveAfter(long offset)
    {
        int keep = Floor(_segments, offset) + 1;
        Segment[] removed = _segments[keep..];
        Publish(_segments[..keep]);
        return removed;
    }

    private void Publish(Segment[] segments)
    {
        foreach (Segment segment in segments) segment.Epochs ??= _epochs;
        for (int at = 1; at < segments.Length; at++)
        {
            if (segments[at - 1].SuccessorOffset == 0) segments[at - 1].SuccessorOffset = segments[at].BaseOffset;
        }

        Volatile.Write(ref _segments, segments);
    }
}
