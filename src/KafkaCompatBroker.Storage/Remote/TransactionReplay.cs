using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Remote;

/// <summary>Makes the transaction index of a remote segment from its batches, which have checksums.</summary>
public sealed class TransactionReplay
{
    private readonly ProducerStates _states = new();
    private readonly TransactionIndex _index = new();
    private readonly long _startOffset;

    /// <param name="startOffset">Batches below it are skipped.</param>
    /// <param name="producers">The snapshot at that offset; empty if there is none.</param>
    /// <param name="storedIndex">The index in the store. It only tells where transactions began whose producers the snapshot lacks.</param>
    public TransactionReplay(long startOffset, ProducerRecord[] producers, byte[] storedIndex)
    {
        _startOffset = startOffset;
        List<AbortedTransaction> begunEarlier = [];
        TransactionIndex.TryParse(0, long.MaxValue, storedIndex)?.Collect(startOffset, startOffset, begunEarlier);
        HashSet<long> known = [.. producers.Select(static producer => producer.ProducerId)];
        IEnumerable<ProducerRecord> unknown = begunEarlier.Where(aborted => !known.Contains(aborted.ProducerId))
            .Select(static aborted => new ProducerRecord(aborted.ProducerId, 0, -1, -1, 0, 0, -1, aborted.FirstOffset));
        _states.Restore(producers.Concat(unknown), startOffset, nowMs: 0, expirationMs: long.MaxValue);
    }

    public void Apply(in RecordBatchView batch)
    {
        if (batch.BaseOffset >= _startOffset && batch.IsTransactional) ProducerReplay.Apply(_states, batch, _index);
    }

    /// <summary>The index in the format of its file.</summary>
    public byte[] ToBytes() => _index.ToBytes();
}
