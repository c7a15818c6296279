using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// Deletes the segments of one log directory without waiting until their blocks are free. On a busy device that takes seconds for a large
/// file, in which its log could not sync and other deletions would fall behind. The system frees the blocks when the last descriptor is
/// closed, so the names are deleted at once, and a background thread closes that descriptor.
/// </summary>
internal sealed class SegmentRemover(IFileStore store)
{
    public const int LargeSegmentBytes = 16 * 1024 * 1024;

    /// <summary>The limit on descriptors. Beyond it the caller waits for the device.</summary>
    public const int HeldFilesMax = 32;

    // As many as Kafka's background threads. They end with their work, so nothing has to stop them.
    private readonly DiskThreads _threads = new("delete segments", threadsMax: 10, idleMsMax: 0);
    private int _heldFiles;
    private long _heldBytes;

    /// <summary>The size of the deleted files whose blocks may not be free yet.</summary>
    public long HeldBytes => Volatile.Read(ref _heldBytes);

    public void Delete(Segment segment)
    {
        IDisposable? file = segment.SizeBytes >= LargeSegmentBytes && Volatile.Read(ref _heldFiles) < HeldFilesMax
            ? store.TryHoldBlocks(segment.PathOf(SegmentName.LogSuffix)) : null;
        try
        {
            segment.DeleteFiles();
        }
        finally
        {
            if (file is not null) CloseSoon(file, segment.SizeBytes);
        }
    }

    private void CloseSoon(IDisposable file, int bytes)
    {
        Interlocked.Increment(ref _heldFiles);
        Interlocked.Add(ref _heldBytes, bytes);
        _threads.Start(() =>
        {
            file.Dispose();
            Interlocked.Decrement(ref _heldFiles);
            Interlocked.Add(ref _heldBytes, -bytes);
        });
    }
}
