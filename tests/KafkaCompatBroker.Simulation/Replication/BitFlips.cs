using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>Flips a bit of a committed, flushed batch on one or two of three replicas, so that one good copy always exists.</summary>
internal sealed class BitFlips(ClusterHistory history) : Actor(history, Outside)
{
    private const int IntervalMs = 150;
    private const int CheckpointIntervalMs = 2_000;

    public void Begin() => After(Random.Exponential(IntervalMs), Strike);

    /// <summary>What still waits for a repair; null when nothing does.</summary>
    public static string? FindDamage(ClusterHistory history) => (
        from machine in history.Machines
        from name in history.Partitions
        where machine.Running?.Find(name)?.Log.Damage.IsKnown == true
        select $"{name} stays damaged on {machine.Id}").FirstOrDefault();

    private void Strike()
    {
        if (!History.IsFaulty) return;
        Begin();
        TopicPartition name = History.Partitions[Random.Next(History.Swarm.Partitions)];
        PartitionImage placement = History.Metadata.Placement(name);
        BrokerProcess[] replicas = [.. placement.Isr.Select(History.Serving).OfType<BrokerProcess>()];
        if (replicas.Length < ClusterSwarm.ReplicationFactor || replicas.Any(broker => broker.Find(name)?.Log.Damage.IsKnown != false))
        {
            return;
        }

        // The checks compare producer state with the last batch of each producer, so that one stays readable.
        long end = replicas.Min(broker => broker.Find(name)!.Log.HighWatermark) - 1;
        List<BatchFacts> all = History.Replicas.Committed(name).All.FindAll(batch => batch.NextOffset <= end);
        List<BatchFacts> old = all.FindAll(
            batch => all.Exists(later => later.Offset > batch.Offset && later.ProducerId == batch.ProducerId));
        if (old.Count == 0) return;

        BatchFacts victim = Random.Pick(old);
        BrokerProcess spared = Random.Pick(replicas);
        foreach (BrokerProcess broker in replicas.Where(broker => broker != spared && Random.Chance(800)))
        {
            broker.Machine.Life.Unharmed(() => Flip(broker, broker.Find(name)!.Log, victim));
        }
    }

    private void Flip(BrokerProcess broker, PartitionLog log, BatchFacts batch)
    {
        if (broker.Machine.IsDiskFrozen || !TryMakeDurable(broker, log, batch)) return;

        LogSlice slice = log.Read(batch.Offset, 1, log.LogEndOffset, atLeastOneBatch: true);
        byte[] bytes = slice.Memory.ToArray();
        slice.Lease.Dispose();

        // Where the leader epoch changes, a flipped one may contradict neither neighbour.
        int at = Random.Next(bytes.Length);
        at = at is >= RecordBatchLayout.PartitionLeaderEpoch and < RecordBatchLayout.Magic ? RecordBatchLayout.Magic : at;
        bytes[at] ^= (byte)(1 << Random.Next(8));
        string path = Path.Combine(log.DirectoryPath, SegmentName.Of(slice.SegmentBaseOffset, SegmentName.LogSuffix));
        DiskFile file = broker.Machine.Disk.Open(path);
        file.Write(slice.Position, bytes, file.ModifiedMs);
        file.Sync();
        broker.Machine.Disk.Close(file);
        Tell($"flips byte {at} of {log.TopicPartition} at {batch.Offset} on {broker.Id}");

        // As a consumer that keeps getting a bad checksum.
        log.Damage.NoteServed(replicaId: -1, offset: -1, broker.WallMs);
        for (int attempt = 0; attempt < 3; attempt++) log.Damage.NoteServed(replicaId: -1, batch.Offset, broker.WallMs + (attempt * 1_000));
        slice = log.Read(batch.Offset, 1, log.LogEndOffset, atLeastOneBatch: true);
        slice.Lease.Dispose();
        if (slice.Status != ReadStatus.Corrupt) throw new InvariantViolation("DamageFound", $"{broker.Id} serves byte {at} of {batch}");
    }

    // Above the recovery point of the checkpoint a start would rightly cut the log at the damage.
    private static bool TryMakeDurable(BrokerProcess broker, PartitionLog log, BatchFacts batch)
    {
        try
        {
            log.Flush();
            broker.Logs.Tick(broker.WallMs + CheckpointIntervalMs);
            return OffsetCheckpoint.Read(broker.Machine.Disk, OffsetCheckpoint.RecoveryPointFile)
                ?.GetValueOrDefault((log.TopicPartition.Topic, log.TopicPartition.Partition)) > batch.NextOffset;
        }
        catch (DiskFullException)
        {
            return false;
        }
    }
}
