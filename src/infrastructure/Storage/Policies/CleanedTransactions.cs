using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Policies;

/// <summary>
/// Tracks the transactions of a log while it is compacted from its start. Records of aborted transactions can be discarded, and so can a
/// marker once nothing of its transaction is left. Pure; sees every batch once, in order.
/// </summary>
public sealed class CleanedTransactions
{
    private readonly PriorityQueue<AbortedTransaction, long> _ahead = new();
    private readonly Dictionary<long, OpenAborted> _aborted = [];
    private readonly HashSet<long> _committed = [];

    /// <summary>Adds the aborted transactions that overlap the next batches. Adding one twice is harmless.</summary>
    public void Expect(IEnumerable<AbortedTransaction> transactions)
    {
        foreach (AbortedTransaction transaction in transactions)
        {
            _ahead.Enqueue(transaction, transaction.FirstOffset);
        }
    }

    /// <summary>
    /// Whether a batch can be discarded: it belongs to an aborted transaction, or is the marker of a transaction with no records left.
    /// </summary>
    /// <param name="batch">The next batch.</param>
    /// <param name="ended">The transaction whose abort marker this is, if it was expected.</param>
    /// <exception cref="RecordFormatException">A control batch cannot be read.</exception>
    public bool IsDiscardable(in RecordBatchView batch, out AbortedTransaction? ended)
    {
        ended = null;
        Begin(batch.LastOffset);
        if (batch.IsControl)
        {
            return IsDiscardableMarker(batch, out ended);
        }

        if (!batch.IsTransactional)
        {
            return false;
        }

        if (_aborted.TryGetValue(batch.ProducerId, out OpenAborted? aborted))
        {
            aborted.HasRecords = true;
            return true;
        }

        _committed.Add(batch.ProducerId);
        return false;
    }

    private bool IsDiscardableMarker(in RecordBatchView batch, out AbortedTransaction? ended)
    {
        ended = null;
        using var records = new RecordReader(batch);
        if (!records.MoveNext())
        {
            return true;
        }

        switch (ControlRecords.ReadType(records.Current))
        {
            case ControlRecordType.Abort:
                ended = _aborted.Remove(batch.ProducerId, out OpenAborted? aborted) ? aborted.Transaction : null;
                return aborted is not { HasRecords: true };
            case ControlRecordType.Commit:
                return !_committed.Remove(batch.ProducerId);
            default:
                return false;
        }
    }

    private void Begin(long offset)
    {
        while (_ahead.TryPeek(out AbortedTransaction transaction, out long firstOffset) && firstOffset <= offset)
        {
            _ahead.Dequeue();
            _aborted.TryAdd(transaction.ProducerId, new OpenAborted(transaction));
        }
    }

    private sealed class OpenAborted(AbortedTransaction transaction)
    {
        public AbortedTransaction Transaction { get; } = transaction;

        public bool HasRecords { get; set; }
    }
}
