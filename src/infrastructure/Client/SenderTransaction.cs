using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client;

/// <summary>The transactions of one transactional id, one after another.</summary>
internal sealed class SenderTransaction(ClusterClient client, string id, string topic, int timeoutMs)
{
    // From the next version on the coordinator learns of partitions from their leaders, and the producer's epoch changes with each
    // transaction.
    private const short AddPartitionsHighest = 3;
    private const short EndHighest = 4;

    private readonly HashSet<int> _partitions = [];
    private (long Id, short Epoch) _producer;

    /// <summary>Gets a producer id and epoch, which fences earlier producers with this transactional id.</summary>
    public (long Id, short Epoch) Begin()
    {
        InitProducerIdResponse made = client.CallCoordinator(
            "initTransactions", CoordinatorKind.Transaction, id,
                new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = timeoutMs },
            static response => (response.ErrorCode, null));
        return _producer = (made.ProducerId, made.ProducerEpoch);
    }

    /// <summary>Makes partitions part of the present transaction.</summary>
    public void Include(IEnumerable<int> partitions)
    {
        int[] fresh = [.. partitions.Where(_partitions.Add)];
        if (fresh.Length == 0) return;
        AddPartitionsToTxnRequest request = new()
        {
            V3AndBelowTransactionalId = id,
            V3AndBelowProducerId = _producer.Id,
            V3AndBelowProducerEpoch = _producer.Epoch,
            V3AndBelowTopics = [new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic { Name = topic, Partitions = fresh }],
        };
        client.CallCoordinator(
            "addPartitionsToTxn", CoordinatorKind.Transaction, id, request,
            static response => (response.ResultsByTopicV3AndBelow.SelectMany(static result => result.ResultsByPartition)
                .FirstOrDefault(static partition => partition.PartitionErrorCode != ErrorCode.None)?.PartitionErrorCode
                    ?? ErrorCode.None, null),
            AddPartitionsHighest);
    }

    public void Commit()
    {
        if (_partitions.Count == 0) return;
        client.CallCoordinator(
            "commitTransaction", CoordinatorKind.Transaction, id,
            new EndTxnRequest { TransactionalId = id, ProducerId = _producer.Id, ProducerEpoch = _producer.Epoch, Committed = true },
            static response => (response.ErrorCode, null), EndHighest);
        _partitions.Clear();
    }
}
