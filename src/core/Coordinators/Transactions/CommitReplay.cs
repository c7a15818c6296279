using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>
/// Finds, in one partition of __transaction_state that no coordinator has loaded, the commits that were decided but not completed. Their
/// producers may have been told that they succeeded, while some partitions still lack the marker.
/// </summary>
public sealed class CommitReplay
{
    private readonly Dictionary<string, TransactionLogValue> _decided = new(StringComparer.Ordinal);

    public IEnumerable<TransactionLogValue> Decided => _decided.Values;

    /// <summary>Applies the next batch of the log.</summary>
    /// <exception cref="RecordFormatException">The batch is malformed.</exception>
    /// <exception cref="WireFormatException">A key or a value is malformed.</exception>
    public void Apply(RecordBatchView batch)
    {
        using RecordReader records = new(batch);
        while (!batch.IsControl && records.MoveNext())
        {
            RecordView record = records.Current;
            byte[] key = record.Key.ToArray();
            if (!record.HasKey || CoordinatorRecords.ReadKey(CoordinatorLog.Transaction, key) is not TransactionLogKey known) continue;
            IMessage? value = !record.HasValue ? null
                : CoordinatorRecords.ReadValue(CoordinatorLog.Transaction, CoordinatorRecords.ReadType(key), record.Value.ToArray());
            if (value is TransactionLogValue { TransactionStatus: (sbyte)TransactionStatus.PrepareCommit } state)
            {
                _decided[known.TransactionalId] = state;
            }
            else
            {
                _decided.Remove(known.TransactionalId);
            }
        }
    }
}
