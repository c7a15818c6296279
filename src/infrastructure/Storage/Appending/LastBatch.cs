using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Reading;

namespace KafkaCompatBroker.Storage.Appending;

/// <summary>
/// Holds the batch that was last appended to a log, for the fetches that want exactly that one. Those that waited for it get it when they
/// are woken. A consumer that was busy, or that may read only once the followers have it, comes a moment later. So a small batch stays
/// until the next one or the next housekeeping run, if the log is being read. Thread-safe.
/// </summary>
internal sealed class LastBatch(LogState log)
{
    // A larger batch is sent from the file without a copy, so a copy that nobody reads would be a loss.
    public const int KeptBytesMax = LogReader.SentFromFileMin;

    private volatile AppendedBatch? _batch;

    // Since the last append. A log that gets many batches between two fetches thus copies only one of them in vain.
    private volatile bool _wasRead;

    /// <summary>Called under the log's lock, for the batch with which the log ends.</summary>
    public void Appended(in BatchValidation batch, in AppendContext context)
    {
        bool isKept = (_wasRead || context.SharesBatch) && batch.Bytes.Length <= KeptBytesMax && log.Environment.HeapReads.HasPlenty;
        _wasRead = false;
        if (!isKept && !context.SharesBatch) return;
        Interlocked.Exchange(ref _batch, new(log, batch, context.LeaderEpoch, isKept))?.Release();
    }

    /// <inheritdoc cref="AppendedBatch.TryRead"/>
    public bool TryRead(long offset, long endOffset, int bytesMax, out LogSlice slice)
    {
        _wasRead = true;
        slice = default;
        return _batch is { } batch && batch.TryRead(log, offset, endOffset, bytesMax, out slice);
    }

    /// <summary>Releases a batch that was held only for the fetches that waited for it.</summary>
    public void EndSharing()
    {
        if (_batch is { IsKept: false } batch && Interlocked.CompareExchange(ref _batch, null, batch) == batch) batch.Release();
    }

    public void Release() => Interlocked.Exchange(ref _batch, null)?.Release();
}
