using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>The state transitions of a transactional id; each produces the next record of the log.</summary>
internal static class TransactionChanges
{
    /// <summary>A producer takes the id over, or goes on with a new epoch.</summary>
    public static TransactionState Initialized(
        TransactionState? state, InitVerdict verdict, InitProducerIdRequest request, long spareProducerId, long wallClockMs)
    {
        bool expects = request.ProducerId != TransactionState.NoProducerId;
        bool isNew = verdict == InitVerdict.NewProducerId;
        short former = state?.ProducerEpoch ?? TransactionState.NoProducerEpoch;
        return new TransactionState
        {
            TransactionalId = request.TransactionalId!,
            ProducerId = isNew ? spareProducerId : state!.ProducerId,
            PreviousProducerId = state?.ProducerId ?? spareProducerId,
            ProducerEpoch = isNew ? (short)0 : verdict == InitVerdict.Bump ? (short)(former + 1) : former,
            // Stores the epoch that the producer sent, so that its retry is recognized even if a fence has bumped the epoch since.
            LastProducerEpoch = state is not null && expects ? request.ProducerEpoch : TransactionState.NoProducerEpoch,
            TimeoutMs = request.Enable2Pc ? TransactionState.TwoPhaseTimeoutMs : request.TransactionTimeoutMs,
            Status = TransactionStatus.Empty,
            UpdatedMs = wallClockMs,
            ClientVersion = state?.ClientVersion ?? 0,
        };
    }

    /// <summary>Adds partitions; the first ones begin a transaction.</summary>
    public static TransactionState Extended(
        TransactionState state, IReadOnlyList<TopicPartition> partitions, short clientVersion, long wallClockMs) => state with
        {
            PreviousProducerId = state.ProducerId,
            Status = TransactionStatus.Ongoing,
            Partitions = [.. state.Partitions.Union(partitions)],
            StartedMs = state.Status == TransactionStatus.Ongoing ? state.StartedMs : wallClockMs,
            UpdatedMs = wallClockMs,
            ClientVersion = clientVersion,
        };

    /// <summary>The producer commits or aborts.</summary>
    public static TransactionState Ended(TransactionState state, bool isCommit, bool bumpsEpoch, long spareProducerId, long wallClockMs) =>
        state with
        {
            PreviousProducerId = state.ProducerId,
            NextProducerId =
                bumpsEpoch && ProducerFencing.IsExhausted(state.ProducerEpoch) ? spareProducerId : TransactionState.NoProducerId,
            ProducerEpoch = bumpsEpoch ? NextEpoch(state) : state.ProducerEpoch,
            Status = isCommit ? TransactionStatus.PrepareCommit : TransactionStatus.PrepareAbort,
            // An empty transaction gets its own start time.
            StartedMs = state.Status == TransactionStatus.Ongoing ? state.StartedMs : wallClockMs,
            UpdatedMs = wallClockMs,
            ClientVersion = bumpsEpoch ? TransactionState.EpochBumpVersion : (short)0,
        };

    /// <summary>The coordinator aborts and fences the producer. If the epoch is exhausted, the next producer gets a new id.</summary>
    /// <param name="state">The open transaction.</param>
    /// <param name="transactionVersion">Finalized transaction.version.</param>
    /// <param name="spareProducerId">An unused producer id; -1 when <see cref="NeedsNewId"/> is false.</param>
    /// <param name="wallClockMs">The time, Unix milliseconds.</param>
    public static TransactionState Fenced(
        TransactionState state, short transactionVersion, long spareProducerId, long wallClockMs) => state with
        {
            PreviousProducerId = state.ProducerId,
            NextProducerId = NeedsNewId(state, transactionVersion) ? spareProducerId : TransactionState.NoProducerId,
            ProducerEpoch = NextEpoch(state),
            Status = TransactionStatus.PrepareAbort,
            UpdatedMs = wallClockMs,
            ClientVersion = transactionVersion,
        };

    /// <summary>Whether fencing exhausts the epoch. Before transaction version 2, the next InitProducerId handles that instead.</summary>
    public static bool NeedsNewId(TransactionState state, short transactionVersion) =>
        transactionVersion >= TransactionState.EpochBumpVersion && ProducerFencing.IsExhausted(state.ProducerEpoch);

    /// <summary>An ended transaction whose epochs are used up goes on with a new producer id.</summary>
    public static TransactionState Renewed(TransactionState state, long spareProducerId, long wallClockMs) => state with
    {
        PreviousProducerId = state.ProducerId,
        ProducerId = spareProducerId,
        ProducerEpoch = 0,
        UpdatedMs = wallClockMs,
    };

    /// <summary>Every partition has its marker.</summary>
    public static TransactionState Completed(TransactionState state, long wallClockMs) => state with
    {
        ProducerId = state.AfterEnd.ProducerId,
        PreviousProducerId = state.ProducerId,
        NextProducerId = TransactionState.NoProducerId,
        ProducerEpoch = state.AfterEnd.ProducerEpoch,
        Status = state.Status == TransactionStatus.PrepareCommit ? TransactionStatus.CompleteCommit : TransactionStatus.CompleteAbort,
        Partitions = [],
        UpdatedMs = wallClockMs,
    };

    // The maximum epoch is reserved for markers, which may reuse it.
    private static short NextEpoch(TransactionState state) => (short)Math.Min(state.ProducerEpoch + 1, short.MaxValue);
}
