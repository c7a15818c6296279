using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Coordinators.Reconciling;

/// <summary>Collects the input of <see cref="TransactionReconciliation"/>, and carries out its plan.</summary>
internal sealed class TransactionRepair(PartitionHost host, TransactionServices transactions, ReconciliationWaits waits, ILogger logger)
{
    // Bounds the memory of waiting writes. They share their fsyncs.
    private const int WritesAtOnce = 1_000;

    private CoordinatorRuntime<TransactionShard> Shards => transactions.Shards;

    /// <summary>Whether every coordinator has loaded, and has stored the fences of the plan.</summary>
    public bool HasFencedAll { get; private set; }

    /// <summary>The delivery of markers must be held when this begins.</summary>
    /// <param name="abortsOngoing">Whether it is known that unsynced writes did not survive.</param>
    /// <returns>What has kept it from finishing; null if nothing has.</returns>
    public async Task<string?> RunAsync(Partition[] partitions, bool abortsOngoing, CancellationToken token)
    {
        // Without one of the shards, the transactions that it has would seem to have no coordinator.
        var states = new TransactionState[]?[Shards.ShardCount];
        if (!await waits.UntilAsync(() => TryReadAsync(states, static _ => true), token).WithoutHostPool())
        {
            return $"the coordinator of {Shards.Topic}-{Array.IndexOf(states, null)} cannot load its log";
        }

        ReconciliationPlan plan = new TransactionReconciliation(state => abortsOngoing && !IsAlwaysSynced(state), HasMarkerSince)
            .Plan([.. states.SelectMany(static each => each!)], partitions.SelectMany(ProducersOf));
        MissingMarker[] unwritten = await ForAllAsync(plan.Markers, TryWriteAsync, token).WithoutHostPool();
        transactions.Delivery.Release();
        ProducerFence[] unfenced = await ForAllAsync(plan.Fences, fence => TryFenceAsync(fence, token), token).WithoutHostPool();
        HasFencedAll = unfenced is [];
        bool hasCompleted = await waits.UntilWrittenAsync(HasNonePreparedAsync, token).WithoutHostPool();
        return unwritten is [var marker, ..] ? $"a transaction marker cannot be written to {marker.Open.Partition}"
            : unfenced is [var fence, ..] ? $"the producer of the transactional id {fence.Producer.TransactionalId} cannot be fenced"
            : hasCompleted ? null : "the markers of a prepared transaction cannot be written";
    }

    // A mirror or a restore has written the producers with that bit, and the partition's leader ends their transactions.
    private static IEnumerable<LoggedProducer> ProducersOf(Partition partition) =>
        from each in partition.Log.Producers.Active()
        where each.ProducerId < MirrorNote.ProducerIdBit
        select new LoggedProducer(
            partition.Name, each.ProducerId, each.ProducerEpoch, each.CoordinatorEpoch, each.TransactionFirstOffset, each.LastOffset);

    /// <returns>The items for which it has given up.</returns>
    private async Task<T[]> ForAllAsync<T>(IReadOnlyList<T> items, Func<T, Task<bool>> attempt, CancellationToken token)
    {
        T[] left = [.. items];
        await waits.UntilWrittenAsync(TryAllAsync, token).WithoutHostPool();
        return left;

        async Task<bool> TryAllAsync()
        {
            List<T> failed = [];
            foreach (T[] some in left.Chunk(WritesAtOnce))
            {
                token.ThrowIfCancellationRequested();
                bool[] results = await Task.WhenAll(some.ToArray(attempt)).WithoutHostPool();
                failed.AddRange(some.Where((_, at) => !results[at]));
            }

            left = [.. failed];
            return left is [];
        }
    }

    /// <summary>Fills the entries of the shards that are still null, and have loaded.</summary>
    private async Task<bool> TryReadAsync(TransactionState[]?[] states, Func<TransactionState, bool> isWanted)
    {
        for (int index = 0; index < states.Length; index++)
        {
            states[index] ??= (await Shards.ExecuteAsync<TransactionState[]>(
                index, (shard, step, reply) => step.Respond(reply, [.. shard.States.Where(isWanted)])).WithoutHostPool()).Response;
        }

        return !states.Contains(null);
    }

    private async Task<bool> HasNonePreparedAsync()
    {
        var prepared = new TransactionState[]?[Shards.ShardCount];
        return await TryReadAsync(prepared, static state => state.IsPrepared).WithoutHostPool() && prepared.All(static each => each is []);
    }

    // The coordinator's log counts too, because without it the list of partitions may be incomplete.
    private bool IsAlwaysSynced(TransactionState state) =>
        state.Partitions.Append(new(Shards.Topic, Shards.PartitionOf(state.TransactionalId) ?? 0))
            .All(name => Find(name)?.Log.Config.FlushMessages <= 1 || host.Placement(name.Topic, name.Partition) is null);

    private bool HasMarkerSince(LoggedProducer open, long timestampMs) =>
        Find(open.Partition)?.Log.Producers.HasMarkerSince(open.ProducerId, timestampMs, open.OpenFrom) == true;

    private Partition? Find(TopicPartition name) =>
        host.Find(name.Topic, name.Partition, out Partition? partition) == ErrorCode.None ? partition : null;

    private async Task<bool> TryWriteAsync(MissingMarker missing)
    {
        LoggedProducer open = missing.Open;

        // The topic may have been deleted to free space.
        if (host.Placement(open.Partition.Topic, open.Partition.Partition) is null) return true;
        TransactionMarker marker = new(open.ProducerId, missing.ProducerEpoch, Math.Max(0, open.CoordinatorEpoch), missing.IsCommit);
        if (await transactions.Markers.WriteAsync(open.Partition, marker).WithoutHostPool() != ErrorCode.None) return false;
        if (missing.IsCommit) ReconciliationLog.Committed(logger, open.ProducerId, open.Partition, open.OpenFrom, open.LastOffset);
        else ReconciliationLog.Aborted(logger, open.ProducerId, open.Partition, open.OpenFrom, open.LastOffset);
        return true;
    }

    private async Task<bool> TryFenceAsync(ProducerFence fence, CancellationToken token)
    {
        if (await transactions.Coordinator.FenceAsync(fence, token).WithoutHostPool() != ErrorCode.None) return false;
        ReconciliationLog.Fenced(logger, fence.Producer.TransactionalId);
        return true;
    }
}
