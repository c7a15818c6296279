using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Remote;

/// <summary>Makes the transaction index of a remote segment from its batches, which have checksums.</summary>
public sealed class TransactionReplay
{
    private readonly ProducerStates _states = new();
    private readonly TransactionIndex _index = new();
    private readonly List<AbortedTransaction> _stored = [];
    private readonly long _startOffset;
    private readonly bool _knowsOpenTransactions;

    /// <param name="startOffset">Batches below it are skipped.</param>
    /// <param name="producers">The snapshot at that offset; empty if there is none.</param>
    /// <param name="storedIndex">The index in the store. It only tells what a snapshot that lacks producers cannot.</param>
    public TransactionReplay(long startOffset, ProducerRecord[] producers, byte[] storedIndex)
    {
        _startOffset = startOffset;
        _knowsOpenTransactions = producers.Length > 0 || startOffset == 0;
        TransactionIndex.TryParse(0, long.MaxValue, storedIndex)?.Collect(startOffset, long.MaxValue, _stored);
        HashSet<long> known = [.. producers.Select(static producer => producer.ProducerId)];
        IEnumerable<ProducerRecord> unknown = _stored
            .Where(aborted => aborted.FirstOffset < startOffset && !known.Contains(aborted.ProducerId))
            .Select(static aborted => new ProducerRecord(aborted.ProducerId, 0, -1, -1, 0, 0, -1, aborted.FirstOffset));
        _states.Restore(producers.Concat(unknown), startOffset, wallClockMs: 0, expirationMs: long.MaxValue);
    }

    public void Apply(in RecordBatchView batch)
    {
        if (batch.BaseOffset >= _startOffset && batch.IsTransactional) ProducerReplay.Apply(_states, batch, _index);
    }

    /// <summary>The index in the format of its file.</summary>
    public byte[] ToBytes()
    {
        if (_knowsOpenTransactions) return _index.ToBytes();

        // A transaction may be open of which this segment has no batch. A last stable offset that is too high would end a search early.
        var storedStable = _stored.ToDictionary(static entry => entry.LastOffset, static entry => entry.LastStableOffset);
        List<AbortedTransaction> replayed = [];
        _index.Collect(_startOffset, long.MaxValue, replayed);
        TransactionIndex careful = new();
        foreach (AbortedTransaction entry in replayed)
        {
            long stable = Math.Min(entry.LastStableOffset, storedStable.GetValueOrDefault(entry.LastOffset));
            careful.Append(entry with { LastStableOffset = stable });
        }

        return careful.ToBytes();
    }
}
