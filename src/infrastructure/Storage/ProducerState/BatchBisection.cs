using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>
/// Chooses the offsets to read in a search for a retried batch. A low sequence alone proves nothing, because a log accepts any first
/// sequence of a producer that it does not know. The sequences of a producer rise with the offsets, so the search goes back from the end
/// in growing steps and then bisects; it visits no batch twice. Pure and not thread-safe.
/// </summary>
/// <param name="wanted">The retried batch.</param>
/// <param name="startOffset">The first offset that is searched.</param>
/// <param name="endOffset">The offset before which the search ends.</param>
/// <param name="bytesMax">The search gives up when it has visited this many bytes.</param>
public sealed class BatchBisection(BatchIdentity wanted, long startOffset, long endOffset, long bytesMax)
{
    private const long FirstStepOffsets = 16;

    // If the batch is not in the current range, its last offset is in [_floor, _ceiling).
    private long _floor = startOffset;
    private long _ceiling = endOffset;
    private long _rangeEnd;
    private long _step = FirstStepOffsets;
    private long _visitedBytes;

    /// <summary>The batch, once it has been visited.</summary>
    public WrittenBatch? Found { get; private set; }

    /// <summary>The range whose batches the caller visits next, in their order; null when the search has ended.</summary>
    public (long From, long To)? NextRange()
    {
        if (Found is not null || _floor >= _ceiling || _visitedBytes >= bytesMax) return null;
        _rangeEnd = _ceiling;
        _ceiling -= Math.Min(_step, (_ceiling - _floor + 1) / 2);
        _step = (_rangeEnd - _ceiling) * 2;
        return (_ceiling, _rangeEnd);
    }

    /// <summary>Visits a batch that ends in the current range or after it. False when no later batch of the range is needed.</summary>
    public bool Visit(in RecordBatchView batch)
    {
        if (batch.LastOffset >= _rangeEnd || _visitedBytes >= bytesMax) return false;
        _visitedBytes += batch.SizeInBytes;
        if (batch.ProducerId != wanted.ProducerId || BatchIdentity.Of(batch) is not { } identity || !batch.IsCrcValid()) return true;

        if (identity == wanted) Found = new(batch.LastSequence, batch.LastOffset, batch.LastOffsetDelta, batch.MaxTimestamp);
        else if (!wanted.Precedes(identity.ProducerEpoch, identity.BaseSequence)) (_floor, _ceiling) = (batch.NextOffset, _rangeEnd);
        return false;
    }
}
