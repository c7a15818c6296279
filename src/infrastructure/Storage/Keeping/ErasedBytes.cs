using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>
/// The bytes of erased records that the volume does not show as free yet. Btrfs and ZFS show them only after their next commit, and no
/// further records may be erased meanwhile for the same space. Any growth of the free space is taken for them. Thread-safe.
/// </summary>
internal sealed class ErasedBytes(IFileStore store)
{
    // Twice the commit interval of Btrfs. Space that a snapshot holds never shows.
    private const long WaitMsMax = 60_000;

    private readonly Lock _lock = new();
    private readonly List<(long WallClockMs, long Bytes)> _oldestFirst = [];
    private long _freeBytes;
    private long _wallClockMs;

    public void Tick(long wallClockMs)
    {
        lock (_lock)
        {
            _wallClockMs = wallClockMs;
            _oldestFirst.RemoveAll(erased => Math.Abs(wallClockMs - erased.WallClockMs) >= WaitMsMax);
        }
    }

    public void Erase(long bytes, Action erase)
    {
        lock (_lock)
        {
            Measure();
            if (bytes > 0) _oldestFirst.Add((_wallClockMs, bytes));
        }

        erase();

        // Most file systems show the space at once, and producers would soon hide that.
        _ = Unshown();
    }

    public long Unshown()
    {
        lock (_lock)
        {
            if (_oldestFirst.Count > 0) Measure();
            return _oldestFirst.Sum(static erased => erased.Bytes);
        }
    }

    private void Measure()
    {
        long freeBytes = store.Space()?.FreeBytes ?? _freeBytes;
        long shownBytes = freeBytes - _freeBytes;
        _freeBytes = freeBytes;
        while (shownBytes > 0 && _oldestFirst is [var oldest, ..])
        {
            if (shownBytes < oldest.Bytes) _oldestFirst[0] = oldest with { Bytes = oldest.Bytes - shownBytes };
            else _oldestFirst.RemoveAt(0);
            shownBytes -= oldest.Bytes;
        }
    }
}
