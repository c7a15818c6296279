using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Directories;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Coordinators.Reconciling;

/// <summary>
/// Makes the coordinators agree with the logs after a startup that may have lost unsynced writes. It runs before the broker accepts
/// clients, so nothing else writes. Only a wait for disk space goes on after that, and the requests that could interfere are then refused.
/// Every step can be repeated, and whatever cannot be done stays pending for the next startup.
/// </summary>
public sealed class StartupReconciliation(
    PartitionHost host, LogStore logs, TransactionServices transactions, CoordinatorRuntime<GroupShard> groups,
    CoordinatorRuntime<ShareStateShard> shares, HandlerTable handlers, ILogger logger) : IDisposable
{
    // Bounds the memory of waiting writes. They share their batches and fsyncs.
    private const int WritesAtOnce = 1_000;

    // Loading a coordinator's log of many gigabytes takes minutes. Only a stalled disk takes longer than this.
    private static readonly TimeSpan LongestRun = TimeSpan.FromMinutes(10);

    private static readonly ApiKey[] Interfering =
    [
        ApiKey.Produce, ApiKey.InitProducerId, ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn, ApiKey.TxnOffsetCommit, ApiKey.EndTxn,
        ApiKey.OffsetCommit, ApiKey.OffsetFetch, ApiKey.ShareFetch, ApiKey.ShareAcknowledge, ApiKey.AlterShareGroupOffsets,
    ];

    private readonly CancellationTokenSource _stopped = new();
    private PendingReconciliation? _pending;

    private ReconciliationWaits Waits => field ??= new(
        () => transactions.Shards.IsLoading || groups.IsLoading || shares.IsLoading, () => _pending!.AreAllDirectoriesFull);

    /// <summary>Decides whether to reconcile. Call it when the broker is registered, and before its coordinators start.</summary>
    public void Prepare(PendingReconciliation pending, MetadataImage image)
    {
        string[] topics = [transactions.Shards.Topic, groups.Topic, shares.Topic];

        // In a larger cluster, another broker's coordinator may still be retrying the markers of a commit that it has acknowledged.
        if (image.Brokers.Count > 1 || topics.All(name => image.Topic(name) is null)) pending.End(WriteLoss.None);
        if (pending.Loss == WriteLoss.None) return;
        _pending = pending;
        transactions.Delivery.Hold();
    }

    /// <summary>Call it when the broker is unfenced.</summary>
    /// <exception cref="OperationCanceledException">The startup was cancelled, and the reconciliation stays pending.</exception>
    public async Task RunAsync(CancellationToken token)
    {
        if (_pending is not { } pending) return;
        using CancellationTokenRegistration cancelling = token.Register(_stopped.Cancel);
        Task needsSpace = Waits.NeedsSpace;
        Task running = Workers.Run(() => ReconcileAsync(pending, _stopped.Token), token);
        try
        {
            Task first = await Task.WhenAny(running, needsSpace).WaitAsync(LongestRun, Workers.Time, token).WithoutHostPool();
            await first.WithoutHostPool();
            if (first == running) return;
            ReconciliationLog.WaitsForSpace(logger);
            handlers.Wrap(entry =>
                Interfering.Contains(entry.Key) ? new SuspendedEntry(entry, running, "the reconciliation waits for disk space") : entry);
            running.LogFailure("reconciliation");
        }
        catch (TimeoutException)
        {
            _stopped.Cancel();
            transactions.Delivery.Release();
            ReconciliationLog.Incomplete(logger, $"it has not finished in {LongestRun.TotalMinutes} minutes");
        }
    }

    /// <summary>Ends a wait for disk space.</summary>
    public void Dispose() => _stopped.Cancel();

    private async Task ReconcileAsync(PendingReconciliation pending, CancellationToken token)
    {
        ReconciliationLog.Began(logger);

        // The broker leads a partition only after an election, and a tiered one only after it has been compared with its remote part.
        await Waits.UntilAsync(() => Task.FromResult(host.Partitions.All(static each => each.IsServingLeader)), token).WithoutHostPool();
        Partition[] serving = [.. host.Partitions.Where(static each => each.IsServingLeader)];
        Dictionary<TopicPartition, RecoveredEnd> ends = serving.Where(each => host.Image.CopiedFrom(each.TopicId) is null)
            .ToDictionary(static each => each.Name, static each => new RecoveredEnd(each.TopicId, each.Log.LogEndOffset));
        Partition[] compared = Array.FindAll(serving, each => ends.ContainsKey(each.Name));
        string? skipped = FindSkipped(serving);

        TransactionRepair repair = new(host, transactions, Waits, logger);
        string? ofTransactions = await repair.RunAsync(compared, pending.Loss == WriteLoss.Likely, token).WithoutHostPool();
        transactions.Delivery.Release();

        // After the transactions, because their markers commit offsets.
        string? ofGroups = await LowerAsync(groups, shard => shard.FindOffsetsBeyond(ends), token).WithoutHostPool();
        string? ofShares = await LowerAsync(shares, shard => shard.FindOffsetsBeyond(ends), token).WithoutHostPool();

        // Otherwise a second power failure could keep new records, and lose the lowered offsets that make groups read them.
        token.ThrowIfCancellationRequested();
        Partition[] unsynced = Array.FindAll(
            compared, each => each.IsServingLeader && each.Log.LogEndOffset > ends[each.Name].Offset && !Flush(each.Log));
        token.ThrowIfCancellationRequested();
        string?[] obstacles =
            [skipped, ofTransactions, ofGroups, ofShares, unsynced is [] ? null : $"{unsynced[0].Name} cannot be fsynced"];
        string problem = string.Join("; ", obstacles.OfType<string>());

        // Once all fences are stored, the transactions that are ongoing at the next startup have begun after this failure.
        pending.End(problem == "" ? WriteLoss.None : repair.HasFencedAll && unsynced is [] ? WriteLoss.Possible : pending.Loss);
        if (problem == "") ReconciliationLog.Ended(logger);
        else ReconciliationLog.Incomplete(logger, problem);
    }

    private bool Flush(PartitionLog log) => logs.DirectoryOf(log).Flush(log);

    private string? FindSkipped(Partition[] serving)
    {
        HashSet<TopicPartition> known = [.. serving.Select(static each => each.Name)];
        TopicPartition[] skipped =
        [
            .. from topic in host.Image.TopicsById.Values
               from index in Enumerable.Range(0, topic.Partitions.Length)
               where topic.Partitions[index].Replicas.Contains(host.BrokerId) && !known.Contains(new(topic.Name, index))
               select new TopicPartition(topic.Name, index),
        ];
        return skipped is [] ? null : $"{skipped[0]}{(skipped.Length > 1 ? $" and {skipped.Length - 1} more are" : " is")} not available";
    }

    /// <returns>What has kept it from finishing; null if nothing has.</returns>
    private async Task<string?> LowerAsync<TShard>(
        CoordinatorRuntime<TShard> runtime, Func<TShard, IReadOnlyList<OffsetBeyondEnd>> find, CancellationToken token)
        where TShard : class, ICoordinatorShard
    {
        HashSet<int> left = [.. Enumerable.Range(0, runtime.ShardCount)];
        return await Waits.UntilWrittenAsync(TryAllAsync, token).WithoutHostPool()
            ? null : $"the coordinator of {runtime.Topic}-{left.Min()} cannot load its log or write to it";

        async Task<bool> TryAllAsync()
        {
            foreach (int shard in left.ToArray())
            {
                if (await TryAsync(shard).WithoutHostPool()) left.Remove(shard);
            }

            return left.Count == 0;
        }

        async Task<bool> TryAsync(int index)
        {
            ShardResult<IReadOnlyList<OffsetBeyondEnd>> found = await runtime.ExecuteAsync<IReadOnlyList<OffsetBeyondEnd>>(
                index, (shard, step, reply) => step.Respond(reply, find(shard))).WithoutHostPool();
            foreach (OffsetBeyondEnd[] some in (found.Response ?? []).Chunk(WritesAtOnce))
            {
                token.ThrowIfCancellationRequested();
                if ((await Task.WhenAll(some.ToArray(each => WriteAsync(index, each))).WithoutHostPool()).Contains(false)) return false;
            }

            return found.Error == ErrorCode.None;
        }

        async Task<bool> WriteAsync(int index, OffsetBeyondEnd offset)
        {
            ShardResult<OffsetBeyondEnd> written = await runtime.ExecuteAsync<OffsetBeyondEnd>(index, (_, step, reply) =>
            {
                step.Write(offset.Correction);
                step.Respond(reply, offset);
            }).WithoutHostPool();
            if (written.Error != ErrorCode.None) return false;
            ReconciliationLog.OffsetLowered(logger, offset.GroupId, offset.Partition, offset.Offset, offset.EndOffset);
            return true;
        }
    }
}
