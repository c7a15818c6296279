using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>What the recovered log of one partition knows about one producer.</summary>
/// <param name="Epoch">The epoch of its last batch or marker.</param>
/// <param name="CoordinatorEpoch">The coordinator epoch of its last marker; -1 if it has none.</param>
/// <param name="OpenFrom">The first offset of its open transaction; -1 if it has none.</param>
/// <param name="LastOffset">The offset of its last record.</param>
public readonly record struct LoggedProducer(
    TopicPartition Partition, long ProducerId, short Epoch, int CoordinatorEpoch, long OpenFrom, long LastOffset);

/// <summary>A marker that no coordinator would write. It has version 0, because later versions need a higher epoch than the log.</summary>
public readonly record struct MissingMarker(LoggedProducer Open, bool IsCommit, short ProducerEpoch);

/// <summary>A transactional id whose open transaction, if any, must be aborted, and whose epoch must be raised above this one.</summary>
public readonly record struct ProducerFence(ProducerClaim Producer);

/// <summary>Write the markers first, then let the coordinator finish its prepared transactions, and then apply the fences.</summary>
public sealed record ReconciliationPlan(IReadOnlyList<MissingMarker> Markers, IReadOnlyList<ProducerFence> Fences);

/// <summary>
/// Compares the transaction coordinator with the logs after a power failure, which may have removed a different amount from the end of
/// each log. The invariant is that open records are committed only if the coordinator has decided to commit that very transaction, and
/// that all others end too. It must see every transactional id of the cluster, while no producer writes and no marker is being sent.
/// </summary>
/// <param name="mustAbort">Whether an ongoing transaction may have lost records even if the logs show no sign of it.</param>
/// <param name="hasMarkerSince">Whether the producer's last marker before its open transaction has at least this timestamp.</param>
public sealed class TransactionReconciliation(Predicate<TransactionState> mustAbort, Func<LoggedProducer, long, bool> hasMarkerSince)
{
    // With transaction version 2, a producer that has survived is one epoch further for each transaction that is lost. If the fence
    // added only one, it could give the transactional id exactly that producer's epoch, and so let it commit.
    private const int FenceEpochs = 1_000;

    /// <summary>Takes linear time in the number of transactional ids, their partitions, and the producers of the logs.</summary>
    public ReconciliationPlan Plan(IReadOnlyCollection<TransactionState> states, IEnumerable<LoggedProducer> producers)
    {
        Dictionary<long, TransactionState> byProducer = [];
        HashSet<(long ProducerId, TopicPartition Partition)> added = [];
        Dictionary<string, ProducerFence> fences = new(StringComparer.Ordinal);
        foreach (TransactionState state in states)
        {
            byProducer[state.PreviousProducerId] = byProducer[state.NextProducerId] = byProducer[state.ProducerId] = state;
            foreach (TopicPartition partition in state.Partitions) added.Add((state.ProducerId, partition));
            if (state is { Status: TransactionStatus.Ongoing, TimesOut: true } && mustAbort(state)) Fence(state, state.ProducerEpoch);
        }

        List<MissingMarker> markers = [];
        foreach (LoggedProducer logged in producers)
        {
            TransactionState? state = byProducer.GetValueOrDefault(logged.ProducerId);
            bool isAdded = added.Contains((logged.ProducerId, logged.Partition));
            bool isOrphaned = logged.OpenFrom >= 0 && !(isAdded && IsOfCurrentTransaction(state!, logged));
            bool isCommit = isOrphaned && state is not null && IsOfCompletedCommit(state, logged);
            bool isAbort = isOrphaned && !isCommit;

            // How far the log is ahead of the coordinator; null if the coordinator no longer has this producer id, or never had it.
            int? lead = state?.AfterEnd.ProducerId == logged.ProducerId ? logged.Epoch - state.AfterEnd.ProducerEpoch : null;
            if (isOrphaned)
            {
                // The higher epoch keeps the reason for the fence in the log, in case the broker stops between the marker and the fence.
                markers.Add(new(logged, isCommit, lead >= 0 ? (short)Math.Min(logged.Epoch + 1, short.MaxValue) : logged.Epoch));
            }

            // A log that lacks the marker of an earlier transaction also lacks whatever the ongoing one has written there.
            bool hasLostRecords = isAbort && (lead == 0 || (isAdded && state!.Status == TransactionStatus.Ongoing));
            if (lead > 0 || hasLostRecords) Fence(state!, logged.Epoch);
        }

        return new(markers, [.. fences.Values]);

        void Fence(TransactionState state, short loggedEpoch)
        {
            (long producerId, short epoch) = state.AfterEnd;
            int raised = Math.Min(Math.Max(epoch, loggedEpoch) + FenceEpochs, ProducerFencing.LastUsableEpoch);
            if (fences.TryGetValue(state.TransactionalId, out ProducerFence known) && known.Producer.ProducerEpoch >= raised) return;
            fences[state.TransactionalId] = new(new(state.TransactionalId, producerId, (short)raised));
        }
    }

    /// <summary>Whether the coordinator will end these open records, and with the right outcome.</summary>
    private bool IsOfCurrentTransaction(TransactionState state, LoggedProducer logged)
    {
        if (state.Status == TransactionStatus.Ongoing) return logged.Epoch == state.ProducerEpoch;
        if (state.Status == TransactionStatus.PrepareAbort && logged.Epoch < state.ProducerEpoch) return true;
        if (state.ClientVersion >= TransactionState.EpochBumpVersion) return logged.Epoch == state.ProducerEpoch - 1;

        // Before version 2, all transactions of a producer have the same epoch. If the log already has the marker of the prepared one,
        // the open records belong to a later one. The marker of the previous one is not later than the start of the prepared one.
        return logged.Epoch == state.ProducerEpoch && !hasMarkerSince(logged, Math.Max(state.UpdatedMs, state.StartedMs + 1));
    }

    /// <summary>Only version 2 gives each transaction its own epoch, which shows whether these records are those of the commit.</summary>
    private static bool IsOfCompletedCommit(TransactionState state, LoggedProducer logged) =>
        state is { Status: TransactionStatus.CompleteCommit, ClientVersion: >= TransactionState.EpochBumpVersion }
        && (logged.ProducerId == state.ProducerId
            ? logged.Epoch == state.ProducerEpoch - 1 : state.ProducerEpoch == 0 && logged.Epoch == ProducerFencing.LastUsableEpoch);
}
