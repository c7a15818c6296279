using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Compacted;

/// <summary>
/// Writes values, tombstones and transactions, one record a batch. An erased key is never used again, which would hide a missed tombstone.
/// </summary>
internal sealed class TableWriter(ClusterHistory history) : Actor(history, Outside)
{
    private const long ProducerId = 0;

    private readonly List<long> _keys = [];
    private short _producerEpoch;

    private long WallMs => NodeClock.StartMs + History.Timeline.NowMs;

    public async Task RunAsync()
    {
        while (true)
        {
            await SleepAsync(Random.Exponential(120));
            int leader = History.Metadata.Placement(CompactionHistory.Table).Leader;
            if (History.Serving(leader)?.Find(CompactionHistory.Table) is { } partition) Write(partition);
        }
    }

    private void Write(Partition partition)
    {
        // This class is the coordinator too.
        partition.Log.Config = partition.Log.Config with { VerifiesTransactions = false };
        bool isOpen = partition.Log.Producers.HasOngoingTransaction(ProducerId);
        if (isOpen && Random.Chance(400))
        {
            byte[] marker = ControlRecords.EndTransactionMarker(Random.Chance(500), ProducerId, _producerEpoch, 0, WallMs);
            partition.AppendMarker(marker, transactionVersion: 0, WallMs, out _);
            return;
        }

        if (_keys.Count < 3) _keys.Add(History.NextNumber());
        long key = Random.Pick(_keys);
        bool erases = Random.Chance(300) && _keys.Remove(key);
        bool begins = !erases && !isOpen && Random.Chance(400);
        RecordBatchBuilder batch = new(begins ? BatchSource.Of(ProducerId, ++_producerEpoch, 0, isTransactional: true) : new());
        batch.Append(WallMs, BitConverter.GetBytes(key), erases ? null : new byte[1]);
        partition.Append(batch.Build(), acks: -1, WallMs, allowsZstd: true, out _);
    }
}
