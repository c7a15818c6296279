using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Protocol.Records;

/// <summary>Filters out the records of aborted transactions while the batches of one fetch response are read.</summary>
public sealed class AbortedRecords(FetchResponse.AbortedTransaction[] transactions)
{
    private const short AbortMarker = 0;

    private readonly Queue<FetchResponse.AbortedTransaction> _ahead =
        new(transactions.OrderBy(static transaction => transaction.FirstOffset));
    private readonly HashSet<long> _producers = [];

    /// <summary>Whether the batch holds records for readers.</summary>
    public bool Admit(RecordBatchView batch)
    {
        while (_ahead.TryPeek(out FetchResponse.AbortedTransaction? next) && next.FirstOffset <= batch.LastOffset)
        {
            _producers.Add(_ahead.Dequeue().ProducerId);
        }

        if (!batch.IsControl) return !batch.IsTransactional || !_producers.Contains(batch.ProducerId);

        // The next marker of such a producer is its abort, even if compaction has emptied it.
        _producers.Remove(batch.ProducerId);
        return false;
    }

    /// <summary>Whether a control batch is the marker of an abort.</summary>
    public static bool IsAbort(RecordBatchView batch)
    {
        using RecordReader records = new(batch);
        return records.MoveNext() && records.Current.Key.Length >= 4
            && BinaryPrimitives.ReadInt16BigEndian(records.Current.Key[2..]) == AbortMarker;
    }
}
