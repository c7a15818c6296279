using System.Collections.Concurrent;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// Deletes directories that are no longer needed. NFS and FUSE give a deleted file that is still open another name, which keeps its
/// directory from being removed until a slow consumer has read it. That is no failure of the disk, so it is tried again. Thread-safe.
/// </summary>
internal sealed class DirectoryRemover(IFileStore store, ILogger logger)
{
    private const long RetryMs = 10_000;

    private readonly ConcurrentDictionary<string, bool> _busy = new(StringComparer.Ordinal);
    private long _triedWallClockMs;

    public void Delete(string path)
    {
        try
        {
            store.DeleteDirectory(path);
            _busy.TryRemove(path, out _);
        }
        catch (StorageException failure) when (FileErrors.IsBusy(failure))
        {
            if (_busy.TryAdd(path, true)) StorageLog.DirectoryBusy(logger, path, failure.InnerException?.Message);
        }
    }

    /// <summary>Called by one thread at a time.</summary>
    public void Tick(long wallClockMs)
    {
        if (Math.Abs(wallClockMs - _triedWallClockMs) < RetryMs) return;
        _triedWallClockMs = wallClockMs;
        foreach ((string path, _) in _busy) Delete(path);
    }
}
