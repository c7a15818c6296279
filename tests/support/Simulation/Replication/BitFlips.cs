using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>
/// Flips bits of committed, flushed batches, also in the header fields that no checksum covers, and restarts brokers before they have
/// repaired them. One good copy always exists, except of the batches in <see cref="CommittedBatches.WithoutCopy"/>.
/// </summary>
internal sealed class BitFlips(ClusterHistory history) : Actor(history, Outside)
{
    private const int IntervalMs = 150;
    private const int RunBatches = 3;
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
        old.RemoveAll(batch => History.Replicas.Committed(name).WithoutCopy.Contains(batch.Offset));
        if (old.Count == 0) return;

        BatchFacts? abort = old.FindLast(batch => batch.Marker == false);
        List<BatchFacts> victims = abort is not null && Random.Chance(700) ? [abort]
            : old.Count >= RunBatches && Random.Chance(700) ? old.GetRange(Random.Next(old.Count - RunBatches + 1), RunBatches)
            : [Random.Pick(old)];
        replicas = Array.FindAll(replicas, broker => IsDurable(broker, name, victims[^1]));
        BrokerProcess[] damaged = victims is [var only] ? FlipOne(replicas, name, only) : FlipRuns(placement, replicas, name, victims);
        foreach (BrokerProcess broker in damaged.Where(_ => victims[0] == abort || Random.Chance(400)))
        {
            RestartDuringRepair(broker.Machine, name, Random.Next(1, 4));
        }
    }

    private BrokerProcess[] FlipOne(BrokerProcess[] replicas, TopicPartition name, BatchFacts batch)
    {
        BrokerProcess? spared = replicas.Length > 0 ? Random.Pick(replicas) : null;
        BrokerProcess[] damaged = Array.FindAll(replicas, broker => broker != spared && Random.Chance(800));
        foreach (BrokerProcess broker in damaged) Flip(broker, name, [batch], isInHeader: Random.Chance(400));
        return damaged;
    }

    // Two replicas lose runs of batches that overlap. The third may lose one batch of both, which is then lost for good.
    private BrokerProcess[] FlipRuns(PartitionImage placement, BrokerProcess[] replicas, TopicPartition name, List<BatchFacts> batches)
    {
        if (replicas.Length != placement.Replicas.Length) return [];

        int first = Random.Next(replicas.Length);
        BrokerProcess[] damaged = [.. replicas[first..], .. replicas[..first]];
        Flip(damaged[0], name, batches, isInHeader: false);
        Flip(damaged[1], name, batches[..^1], isInHeader: false);
        bool hasTransactions = History.Swarm.HasTransactions || History.Swarm.IsMirrored;
        if (hasTransactions || placement.IsReassigning || Random.Chance(300)) return damaged[..2];

        History.Replicas.Committed(name).WithoutCopy.Add(batches[0].Offset);
        foreach (BrokerProcess broker in damaged[2..]) Flip(broker, name, [batches[0]], isInHeader: false);
        return damaged;
    }

    // Kills and clean stops in turn: the first start makes state over the damage, and the next finds that state on disk.
    private void RestartDuringRepair(BrokerMachine machine, TopicPartition name, int count, bool isClean = false) => After(20, () =>
    {
        if (count == 0 || !History.IsFaulty) return;
        if (History.Serving(machine.Id) is not { IsStopping: false, Epoch: >= 0 } broker)
        {
            RestartDuringRepair(machine, name, count, isClean);
            return;
        }

        if (broker.Find(name)?.Log.Damage.IsKnown != true || broker.Logs.Directories[0].IsOffline) return;
        History.Note(Situation.RestartedDuringRepair);
        if (isClean) machine.Stop(Random.Next(100));
        else machine.Kill(Random.Next(100));
        RestartDuringRepair(machine, name, count - 1, !isClean);
    });

    private void Flip(BrokerProcess broker, TopicPartition name, List<BatchFacts> batches, bool isInHeader)
        => broker.Machine.Life.Unharmed(() => Flip(broker, broker.Find(name)!.Log, batches, isInHeader));

    private void Flip(BrokerProcess broker, PartitionLog log, List<BatchFacts> batches, bool isInHeader)
    {
        foreach ((LogSlice slice, byte[] bytes) in batches.ConvertAll(batch => Read(log, batch)))
        {
            int at = isInHeader ? Random.Next(RecordBatchLayout.Crc) : Random.Next(RecordBatchLayout.Crc, bytes.Length);

            // No checksum covers the base offset, and between gaps nothing else shows that it has moved.
            if (History.Swarm.HasGaps && at < RecordBatchLayout.Length) at += RecordBatchLayout.Length;
            bytes[at] ^= (byte)(1 << Random.Next(8));
            string path = Path.Combine(log.DirectoryPath, SegmentName.Of(slice.SegmentBaseOffset, SegmentName.LogSuffix));
            DiskFile file = broker.Machine.Disk.Open(path);
            file.Write(slice.Position, bytes, file.ModifiedMs);
            file.Sync();
            broker.Machine.Disk.Close(file);
            Tell($"flips byte {at} of {log.TopicPartition} at {slice.SegmentBaseOffset}:{slice.Position} on {broker.Id}");
        }

        foreach (BatchFacts batch in batches)
        {
            // As a consumer that keeps getting a bad checksum.
            log.Damage.NoteServed(replicaId: -1, offset: -1, broker.WallMs);
            foreach (int delayMs in (int[])[0, 1_000, 2_000]) log.Damage.NoteServed(replicaId: -1, batch.Offset, broker.WallMs + delayMs);
            ReadStatus status = Read(log, batch).Slice.Status;
            if (status != ReadStatus.Corrupt) throw new InvariantViolation("DamageFound", $"{broker.Id} serves {batch}");
        }
    }

    private static (LogSlice Slice, byte[] Bytes) Read(PartitionLog log, BatchFacts batch)
    {
        LogSlice slice = log.Read(batch.Offset, 1, log.LogEndOffset, atLeastOneBatch: true);
        using (slice.Lease) return (slice, slice.Memory.ToArray());
    }

    private static bool IsDurable(BrokerProcess broker, TopicPartition name, BatchFacts batch)
    {
        if (broker.Machine.IsDiskFrozen) return false;

        bool isDurable = false;
        broker.Machine.Life.Unharmed(() => isDurable = TryMakeDurable(broker, broker.Find(name)!.Log, batch));
        return isDurable;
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
