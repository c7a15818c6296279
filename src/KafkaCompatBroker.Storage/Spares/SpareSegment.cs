using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Spares;

/// <summary>
/// The file of the next segment of a log that grows quickly, with its blocks allocated in the background. While a file system allocates
/// blocks for a file it holds a lock that appends need, and on a busy device it holds it for hundreds of milliseconds.
/// </summary>
internal sealed class SpareSegment(LogState log)
{
    /// <summary>Every start deletes such a file, also one of Apache Kafka.</summary>
    public const string FileName = "spare-segment" + SegmentName.DeletedSuffix;

    public const int SegmentBytesMin = 16 * 1024 * 1024;

    // A log gets spares while it grows by a segment within the first time, and gives all back after the second time without that.
    private const long FillMsMax = 5 * 60_000;
    private const long UnusedMsMax = 10 * 60_000;

    // Not the flusher's gate, nor the lane: a spare is needed most when syncs take long. Taken before the log's lock.
    private Lock? _gate;

    // Taken from the budget for the spare and for the unused part of the active segment. Changed under the gate.
    private long _budgetBytes;
    private long _wantedMs;
    private volatile bool _isClosed;

    // Whether the file is complete. Changed under the log's lock.
    private bool _isReady;

    private Lock Gate => LazyInitializer.EnsureInitialized(ref _gate, static () => new());

    private string FilePath => Path.Combine(log.Directory, FileName);

    /// <summary>Called under the log's lock.</summary>
    public void Appended(Segment segment, int bytes, long nowMs)
    {
        int segmentBytes = log.Config.SegmentBytes;
        bool isAtQuarter = segment.SizeBytes >= segmentBytes / 4 && segment.SizeBytes - bytes < segmentBytes / 4;
        if (!isAtQuarter || segmentBytes < SegmentBytesMin || nowMs - segment.CreatedMs > FillMsMax / 4 || !log.IsReplica) return;
        _wantedMs = nowMs;
        log.Environment.Lane.Start(() => Attempt("prepare a spare segment", Prepare));
    }

    /// <summary>Gives the spare, if there is one, the name of a segment that is about to be created. Called under the log's lock.</summary>
    public void UseFor(Segment segment)
    {
        if (!_isReady) return;
        _isReady = false;

        // An operator who needs space may have deleted it.
        if (log.Environment.Store.FileExists(FilePath)) log.Environment.Store.Rename(FilePath, segment.PathOf(SegmentName.LogSuffix));
    }

    /// <summary>Periodic work.</summary>
    public void Tick(long nowMs)
    {
        if (Volatile.Read(ref _budgetBytes) == 0) return;
        log.NoteChange();
        if (Math.Abs(nowMs - _wantedMs) > UnusedMsMax || log.Environment.Spares.IsShort) Attempt("free a spare segment", Release);
    }

    /// <summary>Frees all blocks that the log holds in advance, for good. It does not throw.</summary>
    public void Close()
    {
        _isClosed = true;
        Attempt("free a spare segment", Release);
    }

    /// <summary>Prevents further spares. False if <see cref="Close"/> would have to wait for one that is being allocated.</summary>
    public bool TryStop()
    {
        _isClosed = true;
        if (!Gate.TryEnter()) return false;
        Gate.Exit();
        return true;
    }

    private void Attempt(string operation, Action work)
    {
        lock (Gate) log.Environment.Attempt(operation, log.Directory, work, static work => work());
    }

    private void Prepare()
    {
        if (_isClosed) return;
        int segmentBytes = log.Config.SegmentBytes;
        if (_budgetBytes != 2L * segmentBytes)
        {
            Release();
            if (!log.Environment.Spares.TryTake(2L * segmentBytes)) return;
            Volatile.Write(ref _budgetBytes, 2L * segmentBytes);
        }

        lock (log.Lock)
        {
            if (_isReady) return;
        }

        bool isReady = log.Environment.Store.TryPreallocate(FilePath, segmentBytes);
        lock (log.Lock) _isReady = isReady;
    }

    private void Release()
    {
        if (_budgetBytes == 0) return;
        log.Environment.Spares.Give(Interlocked.Exchange(ref _budgetBytes, 0));
        lock (log.Lock)
        {
            _isReady = false;
            if (log.Segments.Active.HasFile) log.Segments.Active.File.FreeUnusedBlocks();
        }

        log.Environment.Store.Delete(FilePath);
    }
}
