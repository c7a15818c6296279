using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>What a client understands of KIP-890, which follows from the version of its request.</summary>
public enum TransactionSupport
{
    /// <summary>The client adds partitions itself and does not know TRANSACTION_ABORTABLE, so it gets INVALID_TXN_STATE instead.</summary>
    Plain,

    /// <summary>The client adds partitions itself and knows TRANSACTION_ABORTABLE.</summary>
    Abortable,

    /// <summary>The client's records implicitly add the partition to the transaction.</summary>
    AddsPartitions,
}

/// <summary>Maps the transaction coordinator's errors to errors for producers.</summary>
public static class TransactionSupports
{
    /// <summary>The error for a client that writes records of a transaction.</summary>
    public static ErrorCode Translate(this TransactionSupport support, ErrorCode error) => error switch
    {
        ErrorCode.ProducerFenced => ErrorCode.InvalidProducerEpoch,
        ErrorCode.TransactionAbortable when support == TransactionSupport.Plain => ErrorCode.InvalidTxnState,
        _ => error,
    };

    /// <summary>Whether the coordinator was unreachable or not ready, so that the client should retry.</summary>
    public static bool IsRetriable(ErrorCode error) => error is ErrorCode.ConcurrentTransactions
        or ErrorCode.NetworkException
        or ErrorCode.CoordinatorLoadInProgress
        or ErrorCode.CoordinatorNotAvailable
        or ErrorCode.NotCoordinator;
}
