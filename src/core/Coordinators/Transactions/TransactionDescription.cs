using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>What DescribeTransactions and ListTransactions show.</summary>
internal static class TransactionDescription
{
    /// <returns>INVALID_REQUEST without an id, TRANSACTIONAL_ID_NOT_FOUND without a state.</returns>
    public static DescribeTransactionsResponse.TransactionStateData Of(string transactionalId, TransactionState? state) => state is null
        ? new()
        {
            TransactionalId = transactionalId,
            ErrorCode = transactionalId.Length == 0 ? ErrorCode.InvalidRequest : ErrorCode.TransactionalIdNotFound,
        }
        : new()
        {
            TransactionalId = transactionalId,
            TransactionState = state.Status.ToString(),
            TransactionTimeoutMs = state.TimeoutMs,
            TransactionStartTimeMs = state.StartedMs,
            ProducerId = state.ProducerId,
            ProducerEpoch = state.ProducerEpoch,
            Topics = state.Partitions.GroupBy(static partition => partition.Topic, StringComparer.Ordinal).ToArray(static topic =>
                new DescribeTransactionsResponse.TopicData
                {
                    Topic = topic.Key,
                    Partitions = topic.ToArray(static partition => partition.Partition),
                }),
        };

    public static ListTransactionsResponse.TransactionStateData InList(TransactionState state) =>
        new() { TransactionalId = state.TransactionalId, ProducerId = state.ProducerId, TransactionState = state.Status.ToString() };
}
