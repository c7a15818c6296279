using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>
/// The transactional ids of one partition of <c>__transaction_state</c> (KIP-98, KIP-360, KIP-890). The prepare record decides a
/// transaction's outcome; after that it can only be completed, by this coordinator or the next. A request that arrives before the markers
/// are written waits briefly for them, where Kafka would return CONCURRENT_TRANSACTIONS at once.
/// </summary>
/// <param name="coordinatorEpoch">Leader epoch of the partition; it is in every marker.</param>
/// <param name="settings">The properties in force.</param>
public sealed class TransactionShard(int coordinatorEpoch, Func<TransactionSettings> settings) : ICoordinatorShard
{
    private const int AbortRetryMs = 1000;
    private const int MarkerRetryMs = 5000;

    private readonly Dictionary<string, TransactionState> _states = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TransactionState> _initialized = new(StringComparer.Ordinal);
    private readonly EarlyCommits _earlyCommits = new();

    // The ids whose producers got their epoch from this shard. Of the others, a power cut may have taken the start of a transaction.
    private readonly HashSet<string> _seenFromStart = new(StringComparer.Ordinal);
    private readonly WaitingCommands _parked = new();
    private readonly TransactionDeadlines _deadlines = new();
    private readonly TransactionDeadlines _resends = new();
    private readonly IdExpiry _expiry = new(settings);
    private short _transactionVersion;

    /// <inheritdoc/>
    public long DeadlineMs => Math.Min(Math.Min(_parked.DeadlineMs, _expiry.DueMs), Math.Min(_deadlines.FirstMs, _resends.FirstMs));

    /// <inheritdoc/>
    public long EstimatedBytes { get; private set; }

    /// <inheritdoc/>
    public IEnumerable<StateHolder> Holders => _states.Select(static state => new StateHolder(state.Key, state.Value.EstimatedBytes));

    /// <summary>The states of all transactional ids.</summary>
    public IEnumerable<TransactionState> States => _states.Values;

    /// <summary>The state of a transactional id; null for an unknown one.</summary>
    public TransactionState? Find(string transactionalId) => _states.GetValueOrDefault(transactionalId);

    /// <inheritdoc/>
    public void Apply(in CoordinatorRecord record, in RecordOrigin origin)
    {
        if (record.Key is not TransactionLogKey key) return;

        TransactionState? before = _states.GetValueOrDefault(key.TransactionalId);
        EstimatedBytes -= before?.EstimatedBytes ?? 0;
        _initialized.Remove(key.TransactionalId, out TransactionState? initialized);
        _earlyCommits.Forget(key.TransactionalId);
        if (record.Value is not TransactionLogValue value)
        {
            _states.Remove(key.TransactionalId);
            _seenFromStart.Remove(key.TransactionalId);
            return;
        }

        TransactionState state = TransactionState.Read(key, value);
        // The append of the InitProducerId record may have failed, in which case this is a different record.
        if (initialized is not null && initialized.Producer == state.Producer && initialized.Status == state.Status)
        {
            state = state with { LastProducerEpoch = initialized.LastProducerEpoch };
        }
        else if (before is not null && before.ProducerId == state.ProducerId && before.ProducerEpoch == state.ProducerEpoch)
        {
            state = state with { LastProducerEpoch = before.LastProducerEpoch };
        }

        _states[key.TransactionalId] = state;
        EstimatedBytes += state.EstimatedBytes;
        if (state.Status != TransactionStatus.Ongoing) _deadlines.Remove(key.TransactionalId);
        if (state.IsPrepared) return;

        _resends.Remove(key.TransactionalId);
        _parked.Free(key.TransactionalId);
    }

    /// <summary>No transaction is written to this log.</summary>
    public void ApplyMarker(long producerId, short producerEpoch, bool isCommit)
    {
    }

    /// <inheritdoc/>
    public void Loaded(ShardStep step, MetadataImage image)
    {
        _transactionVersion = image.Features.GetValueOrDefault(FeatureNames.Transaction);
        _expiry.Start(step);
        foreach (TransactionState state in _states.Values)
        {
            if (state.IsPrepared)
            {
                RequestMarkers(step, state);
            }
            else if (state is { Status: TransactionStatus.Ongoing, TimesOut: true })
            {
                _deadlines.Set(
                    state.TransactionalId,
                    step.NowMs
                    + Math.Max(
                        settings().AbortIntervalMs, Math.Min(state.StartedMs + state.TimeoutMs - step.WallClockMs, state.TimeoutMs)));
            }
        }
    }

    /// <inheritdoc/>
    public void MetadataChanged(ShardStep step, MetadataImage image, MetadataChanges changes) =>
        _transactionVersion = image.Features.GetValueOrDefault(FeatureNames.Transaction);

    /// <inheritdoc/>
    public void Tick(ShardStep step)
    {
        // At most one change per id in a step, because the next change must see it applied.
        HashSet<string> touched = new(StringComparer.Ordinal);
        _parked.Run(step, touched);
        foreach (string transactionalId in _deadlines.TakeDue(step.NowMs))
        {
            if (!touched.Add(transactionalId))
            {
                _deadlines.Set(transactionalId, step.NowMs);
            }
            else if (_states.TryGetValue(transactionalId, out TransactionState? state) && state.Status == TransactionStatus.Ongoing)
            {
                AbortOverdue(step, state);
            }
        }

        foreach (string transactionalId in _resends.TakeDue(step.NowMs))
        {
            if (_states.TryGetValue(transactionalId, out TransactionState? state) && state.IsPrepared) RequestMarkers(step, state);
        }

        if (_expiry.DueMs <= step.NowMs) _expiry.Run(step, _states.Values.Where(state => !touched.Contains(state.TransactionalId)));
    }

    /// <summary>Nothing to do: every deadline here reschedules itself before it runs.</summary>
    public void TickRefused(long againMs)
    {
    }

    /// <inheritdoc/>
    public void Unload(ShardStep step) => _parked.RefuseAll(step, ErrorCode.NotCoordinator);

    /// <summary>
    /// InitProducerId with a transactional id. Errors: INVALID_REQUEST for an empty one, TRANSACTIONAL_ID_AUTHORIZATION_FAILED for
    /// two-phase commit where it is off, UNSUPPORTED_VERSION for keeping a prepared transaction, INVALID_TRANSACTION_TIMEOUT,
    /// PRODUCER_FENCED, CONCURRENT_TRANSACTIONS.
    /// </summary>
    /// <param name="spareProducerId">An unused producer id; -1 on the first attempt.</param>
    public void InitProducerId(ShardStep step, InitProducerIdRequest request, long spareProducerId, Reply<ProducerResult> reply)
    {
        TransactionSettings now = settings();
        if (string.IsNullOrEmpty(request.TransactionalId))
        {
            Respond(step, reply, ErrorCode.InvalidRequest);
        }
        else if (request.Enable2Pc && !now.AllowsTwoPhaseCommit)
        {
            Respond(step, reply, ErrorCode.TransactionalIdAuthorizationFailed);
        }
        else if (request.KeepPreparedTxn)
        {
            Respond(step, reply, ErrorCode.UnsupportedVersion);
        }
        else if (request.TransactionTimeoutMs <= 0 || (request.TransactionTimeoutMs > now.MaxTimeoutMs && !request.Enable2Pc))
        {
            Respond(step, reply, ErrorCode.InvalidTransactionTimeout);
        }
        else
        {
            InitProducerId(step, request, spareProducerId, reply, step.NowMs + now.ConcurrentWaitMs);
        }
    }

    /// <summary>
    /// Adds partitions to the transaction of a producer, and begins it when none is open (AddPartitionsToTxn, AddOffsetsToTxn, and what
    /// Produce and TxnOffsetCommit do by themselves since KIP-890). Errors: INVALID_REQUEST, INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED,
    /// CONCURRENT_TRANSACTIONS.
    /// </summary>
    /// <param name="mayWait">False on a connection that other producers share: they would all wait for this one's markers.</param>
    public void AddPartitions(
        ShardStep step, ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, short clientVersion, Reply<ProducerResult> reply,
        bool mayWait = true) =>
        AddPartitions(step, claim, partitions, clientVersion, reply, step.NowMs + (mayWait ? settings().ConcurrentWaitMs : 0));

    /// <summary>
    /// Verifies which partitions are part of a producer's open transaction. Errors as for <see cref="AddPartitions(ShardStep,
    /// ProducerClaim, IReadOnlyList{TopicPartition}, short, Reply{ProducerResult}, bool)"/>.
    /// </summary>
    public void Verify(
        ShardStep step, ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, Reply<VerificationResult> reply,
        bool mayWait = true) =>
        Verify(step, claim, partitions, reply, step.NowMs + (mayWait ? settings().ConcurrentWaitMs : 0));

    /// <summary>
    /// EndTxn. Errors: INVALID_REQUEST, INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS.
    /// </summary>
    /// <param name="claim">The producer.</param>
    /// <param name="isCommit">Commit or abort.</param>
    /// <param name="bumpsEpoch">The client takes a new epoch with every transaction (v5).</param>
    /// <param name="spareProducerId">An unused producer id; -1 on the first attempt.</param>
    public void EndTransaction(
        ShardStep step, ProducerClaim claim, bool isCommit, bool bumpsEpoch, long spareProducerId, Reply<ProducerResult> reply) =>
        EndTransaction(step, claim, isCommit, bumpsEpoch, spareProducerId, reply, step.NowMs + settings().ConcurrentWaitMs);

    /// <summary>
    /// Completes a transaction once every partition has its marker or no longer exists. The caller retries on any error except
    /// NOT_COORDINATOR.
    /// </summary>
    public void MarkersWritten(ShardStep step, ProducerClaim producer, long decidedMs, Reply<ProducerResult> reply)
    {
        // A repetition must not complete the next transaction of the same epoch.
        if (_states.GetValueOrDefault(producer.TransactionalId) is { IsPrepared: true } state && state.Producer == producer
            && state.UpdatedMs == decidedMs)
        {
            Write(step, TransactionChanges.Completed(state, step.WallClockMs));
        }

        Respond(step, reply, ErrorCode.None);
    }

    /// <summary>Aborts a transaction that timed out in the last epoch of its producer id, unless it has ended since.</summary>
    /// <param name="overdue">The transaction.</param>
    /// <param name="spareProducerId">An unused producer id.</param>
    public void AbortOverdue(ShardStep step, AbortWithNewId overdue, long spareProducerId, Reply<ProducerResult> reply)
    {
        if (_states.GetValueOrDefault(overdue.Producer.TransactionalId) is { Status: TransactionStatus.Ongoing } state
            && state.Producer == overdue.Producer && state.StartedMs == overdue.StartedMs)
        {
            AbortAndFence(step, state, spareProducerId);
            step.AddEffect(new TransactionTimedOut(state.TransactionalId));
        }

        Respond(step, reply, ErrorCode.None);
    }

    /// <summary>Applies a fence, unless that has been done. Error: CONCURRENT_TRANSACTIONS while markers are being written.</summary>
    /// <param name="spareProducerId">An unused producer id; -1 on the first attempt.</param>
    public void Fence(ShardStep step, ProducerFence fence, long spareProducerId, Reply<ProducerResult> reply)
    {
        TransactionState? state = Find(fence.Producer.TransactionalId);
        if (state is { IsPrepared: false } && state.ProducerId == fence.Producer.ProducerId
            && state.ProducerEpoch <= fence.Producer.ProducerEpoch)
        {
            TransactionState raised = state with { ProducerEpoch = fence.Producer.ProducerEpoch };
            if (TransactionChanges.NeedsNewId(raised, _transactionVersion) && spareProducerId < 0)
            {
                step.Respond(reply, ProducerResult.WithoutProducerId);
                return;
            }

            Decide(step, TransactionChanges.Fenced(raised, _transactionVersion, spareProducerId, step.WallClockMs));
        }

        Respond(step, reply, state is { IsPrepared: true } ? ErrorCode.ConcurrentTransactions : ErrorCode.None);
    }

    /// <summary>DescribeTransactions, one id. Errors: INVALID_REQUEST, TRANSACTIONAL_ID_NOT_FOUND.</summary>
    public void Describe(ShardStep step, string transactionalId, Reply<DescribeTransactionsResponse.TransactionStateData> reply) =>
        step.Respond(reply, TransactionDescription.Of(transactionalId, _states.GetValueOrDefault(transactionalId)));

    /// <summary>ListTransactions: those of this shard that pass the filter.</summary>
    public void List(ShardStep step, TransactionFilter filter, Reply<ListTransactionsResponse> reply) =>
        step.Respond(reply, new ListTransactionsResponse
        {
            TransactionStates =
                _states.Values.Where(state => filter.Matches(state, step.WallClockMs)).ToArray(TransactionDescription.InList),
        });

    private static void Respond(ShardStep step, Reply<ProducerResult> reply, ErrorCode error) =>
        step.Respond(reply, new ProducerResult(error));

    private void InitProducerId(
        ShardStep step, InitProducerIdRequest request, long spareProducerId, Reply<ProducerResult> reply, long untilMs)
    {
        TransactionState? state = _states.GetValueOrDefault(request.TransactionalId!);
        InitVerdict verdict = state is null
            ? InitVerdict.NewProducerId : ProducerFencing.Init(state, request.ProducerId, request.ProducerEpoch);
        bool needsId = verdict == InitVerdict.NewProducerId
            || (verdict == InitVerdict.AbortFirst && TransactionChanges.NeedsNewId(state!, _transactionVersion));
        if (needsId && spareProducerId < 0)
        {
            step.Respond(reply, ProducerResult.WithoutProducerId);
            return;
        }

        if (verdict == InitVerdict.AbortFirst) AbortAndFence(step, state!, spareProducerId);
        if (verdict is InitVerdict.AbortFirst or InitVerdict.Wait)
        {
            // The abort may have reserved the spare id for the next producer, so it must not be used again.
            long unusedId = needsId ? TransactionState.NoProducerId : spareProducerId;
            Park(step, request.TransactionalId!, untilMs, later => InitProducerId(later, request, unusedId, reply, untilMs),
                (later, error) => Respond(later, reply, error));
            return;
        }

        if (verdict == InitVerdict.Fenced)
        {
            Respond(step, reply, ErrorCode.ProducerFenced);
            return;
        }

        TransactionState next = TransactionChanges.Initialized(state, verdict, request, spareProducerId, step.WallClockMs);
        _initialized[next.TransactionalId] = next;
        _seenFromStart.Add(next.TransactionalId);
        Write(step, next);
        step.Respond(reply, new ProducerResult(ErrorCode.None, next.ProducerId, next.ProducerEpoch));
    }

    private void AddPartitions(
        ShardStep step, ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, short clientVersion, Reply<ProducerResult> reply,
        long untilMs)
    {
        TransactionState? state = _states.GetValueOrDefault(claim.TransactionalId);
        if (state is { IsPrepared: true })
        {
            Park(step, claim.TransactionalId, untilMs, later => AddPartitions(later, claim, partitions, clientVersion, reply, untilMs),
                (later, error) => Respond(later, reply, error));
            return;
        }

        ErrorCode error = ProducerFencing.Check(state, claim);
        bool isOpen = state?.Status == TransactionStatus.Ongoing;
        if (error == ErrorCode.None && !(isOpen && state!.Missing(partitions).Count == 0))
        {
            if (!isOpen && state!.TimesOut) _deadlines.Set(claim.TransactionalId, step.NowMs + state.TimeoutMs);
            Write(step, TransactionChanges.Extended(state!, partitions, clientVersion, step.WallClockMs));
        }

        Respond(step, reply, error);
    }

    private void Verify(
        ShardStep step, ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, Reply<VerificationResult> reply, long untilMs)
    {
        TransactionState? state = _states.GetValueOrDefault(claim.TransactionalId);
        ErrorCode error = ProducerFencing.Check(state, claim);
        if (error == ErrorCode.None && state!.IsPrepared)
        {
            Park(step, claim.TransactionalId, untilMs, later => Verify(later, claim, partitions, reply, untilMs),
                (later, refusal) => later.Respond(reply, new VerificationResult(refusal, [])));
            return;
        }

        step.Respond(reply, new VerificationResult(error, error == ErrorCode.None ? state!.Missing(partitions) : []));
    }

    private void EndTransaction(
        ShardStep step, ProducerClaim claim, bool isCommit, bool bumpsEpoch, long spareProducerId, Reply<ProducerResult> reply,
        long untilMs)
    {
        if (claim.TransactionalId.Length == 0 || _states.GetValueOrDefault(claim.TransactionalId) is not { } state)
        {
            Respond(step, reply, claim.TransactionalId.Length == 0 ? ErrorCode.InvalidRequest : ErrorCode.InvalidProducerIdMapping);
            return;
        }

        EndVerdict verdict = bumpsEpoch
            ? ProducerFencing.EndWithBump(state, claim, isCommit) : ProducerFencing.EndWithoutBump(state, claim, isCommit);
        switch (verdict)
        {
            case EndVerdict.Wait:
                Park(step, claim.TransactionalId, untilMs, later => EndTransaction(
                    later, claim, isCommit, bumpsEpoch, spareProducerId, reply, untilMs), (later, error) => Respond(later, reply, error));
                break;
            case EndVerdict.Repeat when bumpsEpoch && state.ProducerEpoch == short.MaxValue && spareProducerId < 0:
                step.Respond(reply, ProducerResult.WithoutProducerId);
                break;
            case EndVerdict.Repeat when bumpsEpoch && state.ProducerEpoch == short.MaxValue:
                Write(step, TransactionChanges.Renewed(state, spareProducerId, step.WallClockMs));
                step.Respond(reply, new ProducerResult(ErrorCode.None, spareProducerId, 0));
                break;
            case EndVerdict.Repeat:
                step.Respond(reply, new ProducerResult(ErrorCode.None, state.ProducerId, state.ProducerEpoch));
                break;
            case EndVerdict.End when isCommit && _earlyCommits.IsFirst(state):
                Respond(step, reply, ErrorCode.ConcurrentTransactions);
                break;
            case EndVerdict.End when isCommit && state.IsIdle && !_seenFromStart.Contains(state.TransactionalId):
                Respond(step, reply, ErrorCode.ProducerFenced);
                break;
            case EndVerdict.End when bumpsEpoch && ProducerFencing.IsExhausted(state.ProducerEpoch) && spareProducerId < 0:
                step.Respond(reply, ProducerResult.WithoutProducerId);
                break;
            case EndVerdict.End:
                TransactionState prepared = TransactionChanges.Ended(state, isCommit, bumpsEpoch, spareProducerId, step.WallClockMs);
                _seenFromStart.Add(state.TransactionalId);
                Decide(step, prepared);
                step.Respond(reply, new ProducerResult(ErrorCode.None, prepared.AfterEnd.ProducerId, prepared.AfterEnd.ProducerEpoch));
                break;
            default:
                Respond(step, reply, ProducerFencing.ErrorOf(verdict));
                break;
        }
    }

    private void AbortOverdue(ShardStep step, TransactionState state)
    {
        if (!TransactionChanges.NeedsNewId(state, _transactionVersion))
        {
            AbortAndFence(step, state, TransactionState.NoProducerId);
            step.AddEffect(new TransactionTimedOut(state.TransactionalId));
            return;
        }

        _deadlines.Set(state.TransactionalId, step.NowMs + AbortRetryMs);
        step.AddEffect(new AbortWithNewId(state.Producer, state.StartedMs));
    }

    /// <summary>Aborts an open transaction on the coordinator's own initiative and fences its producer.</summary>
    private void AbortAndFence(ShardStep step, TransactionState state, long spareProducerId)
    {
        // This retry deadline is removed when the abort is applied, and remains if the append fails.
        _deadlines.Set(state.TransactionalId, step.NowMs + AbortRetryMs);
        Decide(step, TransactionChanges.Fenced(state, _transactionVersion, spareProducerId, step.WallClockMs));
    }

    private void Decide(ShardStep step, TransactionState prepared)
    {
        Write(step, prepared);
        if (prepared.Partitions.Count == 0)
        {
            Write(step, TransactionChanges.Completed(prepared, step.WallClockMs));
        }
        else
        {
            RequestMarkers(step, prepared);
        }
    }

    // The effect is repeated, because the coordinator runtime drops effects whose records are not committed in time.
    private void RequestMarkers(ShardStep step, TransactionState state)
    {
        _resends.Set(state.TransactionalId, step.NowMs + MarkerRetryMs);
        step.AddEffect(new WriteMarkers(
            state.Producer, state.Status == TransactionStatus.PrepareCommit, coordinatorEpoch, state.ClientVersion, state.UpdatedMs,
            state.Partitions));
    }

    private void Write(ShardStep step, TransactionState state) => step.Write(state.ToRecord(_transactionVersion));

    private void Park(ShardStep step, string transactionalId, long untilMs, Action<ShardStep> run, Action<ShardStep, ErrorCode> refuse)
    {
        if (step.NowMs >= untilMs)
        {
            refuse(step, ErrorCode.ConcurrentTransactions);
        }
        else
        {
            _parked.Add(new WaitingCommand(transactionalId, untilMs, run, refuse));
        }
    }
}
