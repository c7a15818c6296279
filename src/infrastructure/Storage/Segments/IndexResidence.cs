namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Decides where the indexes of one segment are. While it is written, memory holds their newest entries and a summary of the others
/// (<see cref="SegmentIndexes"/>). While it is only read, the offset and time index are mapped (<see cref="InPlaceIndexes"/>), and while it
/// is idle they are nowhere. The two forms exclude each other, so that no file shrinks under a mapping.
/// </summary>
/// <param name="intervalBytes">index.interval.bytes</param>
internal sealed class IndexResidence(Segment segment, int intervalBytes)
{
    // Followers and consumers at the end of a log find their entry among these, and need no open index file.
    private const int ActiveEntriesKept = 16;

    private volatile SegmentIndexes? _writable;
    private volatile InPlaceIndexes? _inPlace;
    private int _bytesSinceEntry;

    /// <summary>The indexes if they can be searched without opening a file.</summary>
    public IIndexSearch? Ready => (IIndexSearch?)_writable ?? _inPlace;

    /// <summary>The indexes for a search. It may wait for the device.</summary>
    public IIndexSearch Searchable => Ready ?? Open();

    /// <summary>The indexes for a change. It may wait for the device.</summary>
    public SegmentIndexes Writable => _writable ?? Load();

    /// <summary>Continues with indexes that were just made, loaded or truncated.</summary>
    public void Use(SegmentIndexes indexes)
    {
        lock (segment.Gate)
        {
            _bytesSinceEntry = segment.SizeBytes - indexes.Offsets.Last.Position;
            Replace(indexes);
        }
    }

    /// <summary>Adds entries for an appended batch when they are due.</summary>
    public void NoteBatch(int position, int sizeBytes, long lastOffset)
    {
        if (_bytesSinceEntry > intervalBytes)
        {
            SegmentIndexes indexes = Writable;
            indexes.Offsets.Append(lastOffset, position);
            indexes.Time.Append(segment.Largest.TimestampMs, segment.Largest.Offset);
            _bytesSinceEntry = 0;
        }

        _bytesSinceEntry += sizeBytes;
    }

    /// <summary>Makes the indexes anew because the files turned out damaged.</summary>
    public IIndexSearch Rebuild()
    {
        lock (segment.Gate)
        {
            SegmentIndexes rebuilt = SegmentIndexes.Rebuild(segment, intervalBytes);
            Replace(rebuilt);
            return rebuilt;
        }
    }

    /// <summary>Drops from memory what the files have. Called under the log's lock, so it does not wait for the segment's.</summary>
    /// <param name="isActive">Whether the segment is still appended to.</param>
    /// <param name="isRead">Whether it has had readers since the last call.</param>
    /// <param name="isIdle">Whether its files are to be closed too.</param>
    public void Release(bool isActive, bool isRead, bool isIdle)
    {
        if (!segment.Gate.TryEnter()) return;

        try
        {
            if (!isActive && !isRead && segment.IndexesWritten && _writable is not null) Replace(null);
            int kept = isActive ? ActiveEntriesKept : 0;
            _writable?.Offsets.Release(kept);
            _writable?.Time.Release(kept);
            segment.Transactions.Release(kept);
            if (isIdle) CloseFiles();
        }
        finally
        {
            segment.Gate.Exit();
        }
    }

    /// <summary>Closes the files; the next search opens them again. Called under the segment's lock.</summary>
    public void CloseFiles()
    {
        InPlaceIndexes? open = _inPlace;
        _inPlace = null;
        open?.Dispose();
        _writable?.Offsets.CloseFile();
        _writable?.Time.CloseFile();
        segment.Transactions.CloseFile();
    }

    /// <summary>Called under the segment's lock, when it is closed for good.</summary>
    public void Close()
    {
        CloseFiles();
        _writable?.Dispose();
        segment.Transactions.Dispose();
    }

    private void Replace(SegmentIndexes? indexes)
    {
        SegmentIndexes? old = _writable;
        _writable = indexes;
        if (old != indexes) old?.Dispose();
        CloseFiles();
    }

    private IIndexSearch Open()
    {
        lock (segment.Gate)
        {
            if (Ready is null && segment.IndexesWritten && !segment.IsClosed)
            {
                _inPlace = InPlaceIndexes.TryOpen(segment.Store, segment);
            }

            return Ready ?? Load();
        }
    }

    private SegmentIndexes Load()
    {
        lock (segment.Gate)
        {
            if (_writable is { } present) return present;

            SegmentIndexes indexes = SegmentIndexes.TryLoad(segment.Store, segment, segment.End)
                ?? SegmentIndexes.Rebuild(segment, intervalBytes);
            Use(indexes);
            return indexes;
        }
    }
}
