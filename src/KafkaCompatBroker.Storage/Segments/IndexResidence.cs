using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Decides where the offset and time index of one segment are: in memory while it is written, in their files while it is only read, and
/// nowhere while it is idle. The files are never open for searches while they are written, so that none shrinks under a mapping.
/// </summary>
/// <param name="store">Its file system.</param>
/// <param name="gate">The segment's lock, under which its files keep their names.</param>
/// <param name="intervalBytes">index.interval.bytes</param>
internal sealed class IndexResidence(Segment segment, IFileStore store, Lock gate, int intervalBytes)
{
    private volatile SegmentIndexes? _inMemory;
    private volatile InPlaceIndexes? _inPlace;
    private int _writers;
    private int _bytesSinceEntry;

    public IndexFiles Files { get; } = new(store, segment);

    /// <summary>The indexes if they can be searched without opening a file.</summary>
    public IIndexSearch? Ready => (IIndexSearch?)_inMemory ?? _inPlace;

    /// <summary>The indexes for a search. It may wait for the device.</summary>
    public IIndexSearch Searchable => Ready ?? Open();

    /// <summary>The indexes for a change. It may wait for the device.</summary>
    public SegmentIndexes InMemory => _inMemory ?? Load();

    /// <summary>Continues with indexes that were just made, loaded or truncated.</summary>
    public void Use(SegmentIndexes indexes)
    {
        lock (gate)
        {
            _bytesSinceEntry = segment.SizeBytes - indexes.Offsets.Last.Position;
            _inMemory = indexes;
            CloseFiles();
        }
    }

    /// <summary>Adds entries for an appended batch when they are due.</summary>
    public void NoteBatch(int position, int sizeBytes, long lastOffset)
    {
        if (_bytesSinceEntry > intervalBytes)
        {
            SegmentIndexes indexes = InMemory;
            indexes.Offsets.Append(lastOffset, position);
            indexes.Time.Append(segment.Largest.TimestampMs, segment.Largest.Offset);
            _bytesSinceEntry = 0;
        }

        _bytesSinceEntry += sizeBytes;
    }

    /// <summary>Makes the indexes anew because the files turned out damaged.</summary>
    public IIndexSearch Rebuild()
    {
        lock (gate)
        {
            SegmentIndexes rebuilt = SegmentIndexes.Rebuild(segment, intervalBytes);
            Files.Disagree();
            _inMemory = rebuilt;
            CloseFiles();
            return rebuilt;
        }
    }

    /// <summary>Runs a write of the index files.</summary>
    public void Write(Action write)
    {
        lock (gate)
        {
            _writers++;
            CloseFiles();
        }

        try
        {
            write();
        }
        finally
        {
            lock (gate) _writers--;
        }
    }

    /// <summary>Forgets the indexes in memory, which the files hold too.</summary>
    public void ReleaseMemory() => _inMemory = null;

    /// <summary>Closes the files; the next search opens them again.</summary>
    public void CloseFiles()
    {
        lock (gate)
        {
            InPlaceIndexes? open = _inPlace;
            _inPlace = null;
            open?.Dispose();
        }
    }

    /// <summary>As <see cref="CloseFiles"/>, unless that would wait for a scan of the segment.</summary>
    public void CloseIdleFiles()
    {
        if (_inPlace is null || !gate.TryEnter()) return;

        try
        {
            CloseFiles();
        }
        finally
        {
            gate.Exit();
        }
    }

    private IIndexSearch Open()
    {
        lock (gate)
        {
            if (Ready is null && segment.IndexesWritten && !segment.IsClosed && _writers == 0)
            {
                _inPlace = InPlaceIndexes.TryOpen(store, segment);
            }

            return Ready ?? Load();
        }
    }

    private SegmentIndexes Load()
    {
        lock (gate)
        {
            if (_inMemory is { } present) return present;

            SegmentIndexes? loaded = SegmentIndexes.TryLoad(store, segment, segment.End);
            if (loaded is not null) Files.Agree(loaded, segment.Transactions);

            SegmentIndexes indexes = loaded ?? SegmentIndexes.Rebuild(segment, intervalBytes);
            Use(indexes);
            return indexes;
        }
    }
}
