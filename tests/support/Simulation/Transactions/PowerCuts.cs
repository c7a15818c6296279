using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Transactions;

/// <summary>
/// Power failures of a single node that has the coordinator and all partitions. Each log keeps a random part of what was not fsynced,
/// and the node reconciles them before it serves. Transactions are marked with the damage that no reconciliation can repair.
/// </summary>
internal sealed class PowerCuts(SimulatedCluster cluster)
{
    private readonly int[] _synced = new int[cluster.Partitions.Length];
    private int _syncedOfCoordinator = cluster.Run.Log.Count;

    /// <summary>How many markers and fences the reconciliations have needed.</summary>
    public (int Commits, int Aborts, int Fences) Repairs { get; private set; }

    /// <summary>Set if a restart that lost nothing was not left alone.</summary>
    public string? Problem { get; private set; }

    private ShardRun Run => cluster.Run;

    public void SyncOneLog()
    {
        int index = cluster.Random.Next(_synced.Length + 1);
        if (index < _synced.Length) _synced[index] = cluster.Partitions[index].Length;
        else _syncedOfCoordinator = Run.Log.Count;
    }

    /// <summary>Only the process ends, but the node cannot prove that.</summary>
    public void Kill()
    {
        Run.Kill();
        foreach (SimulatedPartition partition in cluster.Partitions) partition.Restart();
        if (Plan(abortsOngoing: false) is not { Markers: [], Fences: [] }) Problem ??= "needless: a kill has led to a marker or a fence";
    }

    public void Cut()
    {
        HashSet<int> lost = [];
        HashSet<(int Partition, long ProducerId)> lostAborts = [];
        for (int index = 0; index < _synced.Length; index++)
        {
            SimulatedPartition partition = cluster.Partitions[index];
            (int[] values, long[] aborted) = partition.LoseTail(cluster.Random.Next(_synced[index], partition.Length + 1));
            lost.UnionWith(values);
            lostAborts.UnionWith(aborted.Select(producerId => (index, producerId)));
        }

        Run.LoseTail(cluster.Random.Next(_syncedOfCoordinator, Run.Log.Count + 1));
        MarkWhatCannotBeRepaired(lost, lostAborts);
        if (cluster.Bug != SeededBug.NobodyReconciles) Reconcile();
        for (int index = 0; index < _synced.Length; index++) _synced[index] = cluster.Partitions[index].Length;
        _syncedOfCoordinator = Run.Log.Count;
    }

    private void MarkWhatCannotBeRepaired(HashSet<int> lost, HashSet<(int Partition, long ProducerId)> lostAborts)
    {
        HashSet<int> open = [.. cluster.Partitions.SelectMany(static partition => partition.Open().SelectMany(static each => each.Value))];
        HashSet<int> takenForPrepared =
        [
            .. from state in Run.Shard.States
               where state is { Status: TransactionStatus.PrepareCommit, ClientVersion: < TransactionState.EpochBumpVersion }
               from name in state.Partitions
               where lostAborts.Contains((name.Partition, state.ProducerId))
               from value in cluster.Partitions[name.Partition].Open().GetValueOrDefault(state.ProducerId, [])
               select value,
        ];
        foreach (SimulatedTransaction transaction in cluster.Transactions)
        {
            int[] values = transaction.Values.ToArray(static each => each.Value);
            bool isPartlySynced = transaction.HasAskedForCommit && values.Any(value => lost.Contains(value) || open.Contains(value));
            bool hasLeftNoTrace = values.Any(lost.Contains) && !values.Any(open.Contains)
                && Run.Shard.Find(transaction.TransactionalId)?.Status != TransactionStatus.Ongoing;
            transaction.MayBeIncomplete |= isPartlySynced || hasLeftNoTrace;
            transaction.MayBeTakenForCommit |= values.Any(takenForPrepared.Contains);
        }
    }

    private ReconciliationPlan Plan(bool abortsOngoing) => new TransactionReconciliation(
        _ => abortsOngoing,
        (open, timestampMs) => cluster.Bug != SeededBug.CommitsLaterRecords
            && cluster.Partitions[open.Partition.Partition].HasMarkerSince(open.ProducerId, timestampMs))
        .Plan([.. Run.Shard.States], cluster.Partitions.SelectMany(static (partition, index) => partition.Producers(new("t", index))));

    private void Reconcile()
    {
        ReconciliationPlan plan = Plan(abortsOngoing: cluster.Bug != SeededBug.SparesOngoing);
        int commits = plan.Markers.Count(static marker => marker.IsCommit);
        Repairs = (Repairs.Commits + commits, Repairs.Aborts + plan.Markers.Count - commits, Repairs.Fences + plan.Fences.Count);
        foreach ((LoggedProducer open, bool isCommit, short epoch) in plan.Markers)
        {
            cluster.Partitions[open.Partition.Partition].Mark(
                new(new("", open.ProducerId, epoch), isCommit, Math.Max(0, open.CoordinatorEpoch), TransactionVersion: 0, 0, []));
        }

        DeliverMarkers();
        foreach (ProducerFence fence in plan.Fences) Run.Call((step, spare, reply) => Run.Shard.Fence(step, fence, spare, reply));
        DeliverMarkers();
    }

    private void DeliverMarkers()
    {
        while (Run.Markers.TryDequeue(out WriteMarkers? markers))
        {
            foreach (TopicPartition name in markers.Partitions) cluster.Partitions[name.Partition].Mark(markers);
            Run.Written(markers);
        }
    }
}
