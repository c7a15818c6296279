using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Decides which bytes of one file are in the page cache, in the cheapest way that its file system allows. Where nothing can tell, only
/// bytes that were just written count as cached. One writer, any readers.
/// </summary>
internal sealed class CachedBytes
{
    // Consumers at the end of a log read within this time, and the kernel keeps written pages for much longer.
    private const uint RecentMs = 2_000;

    private volatile bool _hasNoWaitReads = PageCache.HasNoWaitReads;

    // The time in the upper half, and in the lower the position from which everything was written since.
    private long _recent = int.MaxValue;

    public void Written(int position)
    {
        if (!_hasNoWaitReads && !IsRecent(position, RecentMs / 2))
        {
            Volatile.Write(ref _recent, ((long)Environment.TickCount << 32) | (uint)position);
        }
    }

    public bool Contains(SafeFileHandle file, int position, int length)
    {
        if (_hasNoWaitReads && PageCache.Probe(file, position, length) is { } isCached) return isCached;

        _hasNoWaitReads = false;
        return IsRecent(position, RecentMs) || PageCache.IsResident(file, position, length);
    }

    /// <summary>Fills the destination; false when that would wait for the device, or the file ends before.</summary>
    public bool TryRead(SafeFileHandle file, int position, Span<byte> destination)
    {
        if (_hasNoWaitReads && PageCache.TryRead(file, position, destination) is { } isRead) return isRead;

        _hasNoWaitReads = false;
        return Contains(file, position, destination.Length) && RandomAccess.Read(file, destination, position) == destination.Length;
    }

    private bool IsRecent(int position, uint ageMsMax)
    {
        long recent = Volatile.Read(ref _recent);
        return position >= (int)recent && unchecked((uint)(Environment.TickCount - (int)(recent >> 32))) <= ageMsMax;
    }
}
