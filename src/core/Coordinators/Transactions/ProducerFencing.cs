using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>The outcome of validating InitProducerId.</summary>
public enum InitVerdict
{
    /// <summary>The next epoch.</summary>
    Bump,

    /// <summary>The request is a retry of one that succeeded and gets the same response.</summary>
    Repeat,

    /// <summary>The epochs of the producer id are used up: a new id.</summary>
    NewProducerId,

    /// <summary>A transaction is open: it is aborted first.</summary>
    AbortFirst,

    /// <summary>The markers of the last transaction are being written.</summary>
    Wait,

    /// <summary>PRODUCER_FENCED.</summary>
    Fenced,
}

/// <summary>The outcome of validating EndTxn.</summary>
public enum EndVerdict
{
    /// <summary>The transaction ends with the requested result.</summary>
    End,

    /// <summary>The request is a retry: the transaction has already ended with that result.</summary>
    Repeat,

    /// <summary>The markers of the last transaction are being written.</summary>
    Wait,

    /// <summary>PRODUCER_FENCED.</summary>
    Fenced,

    /// <summary>INVALID_PRODUCER_ID_MAPPING.</summary>
    ForeignProducerId,

    /// <summary>INVALID_TXN_STATE.</summary>
    WrongState,
}

/// <summary>The producer fencing rules for a transactional id: producer ids, epochs and epoch exhaustion.</summary>
public static class ProducerFencing
{
    /// <summary>The last epoch that a client gets: one more is left for fencing it.</summary>
    public const short LastUsableEpoch = short.MaxValue - 1;

    /// <summary>Whether a client with this epoch cannot be given the next one.</summary>
    public static bool IsExhausted(short epoch) => epoch >= LastUsableEpoch;

    /// <summary>Validates a producer that adds partitions to a transaction or verifies them.</summary>
    /// <returns>INVALID_REQUEST, INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, or None.</returns>
    public static ErrorCode Check(TransactionState? state, in ProducerClaim claim)
    {
        if (claim.TransactionalId.Length == 0) return ErrorCode.InvalidRequest;
        if (state is null || state.ProducerId != claim.ProducerId) return ErrorCode.InvalidProducerIdMapping;
        return state.ProducerEpoch == claim.ProducerEpoch ? ErrorCode.None : ErrorCode.ProducerFenced;
    }

    /// <summary>Validates InitProducerId for a known transactional id.</summary>
    /// <param name="state">Its current state.</param>
    /// <param name="expectedId">The producer's current id (KIP-360); -1 when it sends none.</param>
    /// <param name="expectedEpoch">The producer's own epoch; of no meaning without an id.</param>
    public static InitVerdict Init(TransactionState state, long expectedId, short expectedEpoch)
    {
        // Checked first: after an exhausted epoch, the producer may already have a new id that becomes valid only when the markers are
        // written.
        if (state.IsPrepared) return InitVerdict.Wait;

        bool expects = expectedId != TransactionState.NoProducerId;
        bool ownsFormerId = expectedId == state.PreviousProducerId && IsExhausted(expectedEpoch);
        if (expects && expectedId != state.ProducerId && !ownsFormerId) return InitVerdict.Fenced;
        if (state.Status == TransactionStatus.Ongoing) return InitVerdict.AbortFirst;
        if (IsExhausted(state.ProducerEpoch) && (!expects || expectedEpoch == state.ProducerEpoch))
        {
            return InitVerdict.NewProducerId;
        }

        if (!expects || (expectedId == state.ProducerId && expectedEpoch == state.ProducerEpoch)) return InitVerdict.Bump;
        if (expectedEpoch != state.LastProducerEpoch) return InitVerdict.Fenced;
        return state.ProducerEpoch == short.MaxValue ? InitVerdict.NewProducerId : InitVerdict.Repeat;
    }

    /// <summary>
    /// Validates EndTxn up to v4, where the client keeps its epoch. The epoch must be the current one, so a retry looks the same as a new
    /// request.
    /// </summary>
    public static EndVerdict EndWithoutBump(TransactionState state, in ProducerClaim claim, bool isCommit)
    {
        if (claim.ProducerId != state.ProducerId) return EndVerdict.ForeignProducerId;
        if (claim.ProducerEpoch != state.ProducerEpoch) return EndVerdict.Fenced;
        return state.Status switch
        {
            TransactionStatus.Ongoing => EndVerdict.End,
            TransactionStatus.PrepareCommit => isCommit ? EndVerdict.Wait : EndVerdict.WrongState,
            TransactionStatus.PrepareAbort => isCommit ? EndVerdict.WrongState : EndVerdict.Wait,
            TransactionStatus.CompleteCommit => isCommit ? EndVerdict.Repeat : EndVerdict.WrongState,
            TransactionStatus.CompleteAbort => isCommit ? EndVerdict.WrongState : EndVerdict.Repeat,
            _ => EndVerdict.WrongState,
        };
    }

    /// <summary>
    /// Validates EndTxn v5 (KIP-890), where every transaction bumps the epoch. The previous epoch means a retry. The current one means the
    /// next transaction, which may be empty.
    /// </summary>
    public static EndVerdict EndWithBump(TransactionState state, in ProducerClaim claim, bool isCommit)
    {
        if (state.IsPrepared) return EndVerdict.Wait;

        bool isEnded = state.Status is TransactionStatus.CompleteCommit or TransactionStatus.CompleteAbort;
        bool bumpsEpochs = state.ClientVersion >= TransactionState.EpochBumpVersion;
        bool isRetryOverNewId = isEnded && claim.ProducerId == state.PreviousProducerId && claim.ProducerId != state.ProducerId
            && claim.ProducerEpoch == LastUsableEpoch && state.ProducerEpoch == 0;
        bool isRetry = isRetryOverNewId || (isEnded && bumpsEpochs && claim.ProducerEpoch + 1 == state.ProducerEpoch);
        if (claim.ProducerId != state.ProducerId && !isRetryOverNewId) return EndVerdict.ForeignProducerId;
        if (claim.ProducerEpoch != state.ProducerEpoch && !isRetry) return EndVerdict.Fenced;
        if (state.Status == TransactionStatus.Ongoing) return EndVerdict.End;

        // A timeout cannot bump the highest epoch, so there the commit of an aborted transaction would pass for that of an empty one.
        if (!isRetry) return isCommit && state.ProducerEpoch == short.MaxValue ? EndVerdict.Fenced : EndVerdict.End;
        if (state.Status == TransactionStatus.CompleteCommit) return isCommit ? EndVerdict.Repeat : EndVerdict.WrongState;

        // A commit that finds its transaction aborted has come after the timeout. Kafka Streams recovers only if it is told it is fenced.
        return isCommit ? EndVerdict.Fenced : EndVerdict.Repeat;
    }

    /// <summary>The error code for a verdict; None for a successful one.</summary>
    public static ErrorCode ErrorOf(EndVerdict verdict) => verdict switch
    {
        EndVerdict.Fenced => ErrorCode.ProducerFenced,
        EndVerdict.ForeignProducerId => ErrorCode.InvalidProducerIdMapping,
        EndVerdict.WrongState => ErrorCode.InvalidTxnState,
        EndVerdict.Wait => ErrorCode.ConcurrentTransactions,
        _ => ErrorCode.None,
    };
}
