using System.Collections.Concurrent;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// The blocks that XFS sets aside behind the end of growing files. statfs counts them as used, but XFS takes them back when a write needs
/// the room. They outlast the last write by minutes, so a file is watched from a write until it has none. Thread-safe.
/// </summary>
internal sealed class SetAsideBlocks
{
    // Up to this, the blocks beyond a file's size may be the rest of its last block, and its list of extents.
    private const long OverheadBytes = 16 * 1024;

    private readonly ConcurrentDictionary<SegmentFile, bool> _watched = new();

    public void Watch(SegmentFile file)
    {
        file.IsWatched = true;
        _watched[file] = true;
    }

    public void Forget(SegmentFile file)
    {
        _watched.TryRemove(file, out _);
        file.IsWatched = false;
    }

    /// <summary>Costs a system call for each watched file.</summary>
    public long Measure()
    {
        long totalBytes = 0;
        foreach ((SegmentFile file, _) in _watched)
        {
            long bytes = FileIdentity.BytesBeyondEndOf(file.Path);
            if (bytes > OverheadBytes) totalBytes += bytes;
            else Forget(file);
        }

        return totalBytes;
    }
}
