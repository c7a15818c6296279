using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// The partitions of one Produce request on which a transaction would begin. Before anything is appended, the transaction coordinator must
/// confirm that they are part of the transaction.
/// </summary>
public sealed class ProduceVerification(string transactionalId, TransactionSupport support)
{
    private readonly Dictionary<Partition, (PartitionLog Log, VerificationGuard Guard, ErrorCode Error)> _partitions = [];
    private ProducerClaim _claim = new(transactionalId, TransactionState.NoProducerId, TransactionState.NoProducerEpoch);

    /// <summary>Whether no partition needs verification.</summary>
    public bool IsEmpty => _partitions.Count == 0;

    /// <summary>Adds a partition if its records need verification.</summary>
    public void Add(Partition partition, ReadOnlyMemory<byte> records, long wallClockMs)
    {
        bool mustVerify = support == TransactionSupport.AddsPartitions || partition.Log.Config.VerifiesTransactions;
        if (!mustVerify || RecordBatchView.TryRead(records.Span, out RecordBatchView batch) != RecordBatchStatus.Ok
            || !batch.IsTransactional)
        {
            return;
        }

        PartitionLog log = partition.Log;
        if (log.Producers.BeginVerification(batch.ProducerId, batch.ProducerEpoch, batch.BaseSequence,
            support == TransactionSupport.AddsPartitions, wallClockMs) is not { } guard)
        {
            return;
        }

        ErrorCode error = ErrorCode.None;
        if (_partitions.Count == 0)
        {
            _claim = _claim with { ProducerId = batch.ProducerId, ProducerEpoch = batch.ProducerEpoch };
        }
        else if (_claim.ProducerId != batch.ProducerId || _claim.ProducerEpoch != batch.ProducerEpoch)
        {
            error = ErrorCode.InvalidProducerIdMapping;
        }

        _partitions[partition] = (log, guard, error);
    }

    /// <summary>Verifies the partitions with the coordinator.</summary>
    public async Task VerifyAsync(TransactionVerifier verifier, CancellationToken token)
    {
        Partition[] unverified = _partitions.Where(static pair => pair.Value.Error == ErrorCode.None).ToArray(static pair => pair.Key);
        ErrorCode[] errors = await verifier.VerifyAsync(_claim, unverified.ToArray(static partition => partition.Name), support, token)
            .WithoutHostPool();
        for (int i = 0; i < unverified.Length; i++)
        {
            _partitions[unverified[i]] = _partitions[unverified[i]] with { Error = support.Translate(errors[i]) };
        }
    }

    /// <summary>Whether the replica has moved to another log directory, so that its log does not know the guard.</summary>
    public bool HasMoved(Partition partition) => _partitions.TryGetValue(partition, out var found) && found.Log != partition.Log;

    /// <summary>Gets the verification guard for the append, or the error and its message if verification failed.</summary>
    public ErrorCode Check(Partition partition, out VerificationGuard? guard, out string? message)
    {
        bool isTracked = _partitions.TryGetValue(partition, out var found);
        guard = isTracked ? found.Guard : null;
        bool isRetriable = TransactionSupports.IsRetriable(found.Error);
        message = isRetriable ? $"The transaction cannot be verified: {found.Error.Message()}"
            : found.Error == ErrorCode.InvalidTxnState ? "The partition was not added to the transaction."
            : null;
        return isRetriable ? ErrorCode.NotEnoughReplicas : found.Error;
    }
}
