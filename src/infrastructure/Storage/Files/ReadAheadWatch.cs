using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Tells the <see cref="ReadAheadPause"/> whether a consumer of one file returns to find what was read ahead for it. During a pause only
/// the requested bytes of the file are loaded. Any thread that holds the descriptor; a lost update costs one read-ahead too many or few.
/// </summary>
internal sealed class ReadAheadWatch(SafeFileHandle file, SegmentLease lease, ReadAheadPause pause)
{
    /// <summary>Nothing is evicted sooner, so a faster consumer need not pay for the question.</summary>
    public const int ReturnMsMin = 10;

    /// <summary>One that returns later says nothing about the size of the page cache.</summary>
    public const int ReturnMsMax = 10_000;

    // The kernel's default window reaches this far.
    private const int AheadBytes = 128 * 1024;

    // A fetch begins with the last batch of the one before, or at the index entry before that.
    private const int OverlapBytesMax = 2 * 1024 * 1024;

    private const int None = -1;

    private readonly Lock _switching = new();
    private volatile int _scanEnd = None;
    private long _scannedMs = long.MinValue;
    private volatile bool _isOff;
    private (int From, int To) _loaded;

    /// <inheritdoc cref="ISegmentFile.EndScan"/>
    public void EndScan(int end, int fileLength)
    {
        _scanEnd = None;
        long nowMs = pause.NowMs;
        if (_isOff || fileLength - end <= AheadBytes || nowMs < Volatile.Read(ref _scannedMs) + ReturnMsMin) return;

        // Only a page that was seen in the cache can prove an eviction. Any other may still be waiting for a busy disk.
        Volatile.Write(ref _scannedMs, nowMs);
        if (HasReadAhead(end)) _scanEnd = end;
    }

    /// <summary>Called before every read, because even one that does not wait makes the kernel read ahead. Does not block.</summary>
    public void BeforeRead(int position)
    {
        int end = _scanEnd;
        if (end != None && position <= end && end - position <= OverlapBytesMax
            && pause.NowMs - Volatile.Read(ref _scannedMs) is >= ReturnMsMin and var awayMs)
        {
            _scanEnd = None;
            if (awayMs <= ReturnMsMax) pause.NoteReturn(isEvicted: !HasReadAhead(end));
        }

        if (pause.IsActive == _isOff) return;
        lock (_switching)
        {
            _isOff = pause.IsActive;
            PageCache.SetReadAhead(file, isOn: !_isOff);
        }
    }

    /// <inheritdoc cref="ISegmentFile.PrepareScan"/>
    public bool PrepareScan(int position, int length, bool mayBlock)
    {
        if (!_isOff || PageCache.IsResident(file, position, length)) return true;

        if (mayBlock) Load(position, length);
        return false;
    }

    // The kernel would keep what a consumer has received, because it was used twice, and evict what other responses have yet to send.
    private void Load(int position, int length)
    {
        (int From, int To) last;
        lock (_switching) (last, _loaded) = (_loaded, (position, position + length));

        // The owner and this thread hold the lease. Any further holder may be a response with those bytes.
        if (position > last.From && position <= last.To && lease.Holders <= 2) PageCache.Evict(file, last.From, position - last.From);
        PageCache.StartLoading(file, position, length);
    }

    private bool HasReadAhead(int end) => PageCache.IsResident(file, end + AheadBytes - 1, 1);
}
