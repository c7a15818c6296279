using System.Runtime.CompilerServices;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>
/// Watches compacted replicas until they are first in sync, for the cases that <see cref="TombstoneHolds"/> cannot prevent. Nearly every
/// compacted log has old records and gaps, so only a known long absence or an older disk makes a replica suspect.
/// </summary>
internal sealed class CompactedCatchUps(PartitionHost host, LogStore logs, BrokerConfig config, ILogger logger)
{
    private readonly ConditionalWeakTable<Partition, object?> _settled = [];
    private volatile BrokerImage? _lastRun;

    /// <summary>The broker epoch that the log directories name; -1 if unknown, as after a power cut.</summary>
    public long PreviousEpoch { get; set; } = -1;

    /// <summary>Subscribe it before the broker registers.</summary>
    public void Observe(MetadataImage before, MetadataImage after, MetadataChanges changes) =>
        _lastRun = changes.ReplacedRegistrations.FindLast(broker => broker.Id == host.BrokerId) ?? _lastRun;

    /// <summary>
    /// Call it when a log is opened. The next start cannot tell how long the broker was away before this one, and may come before the
    /// replica has caught up.
    /// </summary>
    public void NoteAbsence(PartitionLog log, PartitionImage partition, long wallClockMs)
    {
        if (!log.Config.IsCompacted || log.LogEndOffset == log.LogStartOffset || partition.Isr.Contains(host.BrokerId)) return;
        try
        {
            if (IsOlderThanTombstones(log, partition.Leader, wallClockMs)) log.WasLongAbsent = true;
        }
        catch (IOException)
        {
            // This run knows it anyway, and the next write reports the disk.
        }
    }

    public IEnumerable<Partition> FindReported() =>
        host.Partitions.IntersectBy(host.Withdrawals.WithFault(ReplicaFaults.MissedTombstones), static partition => partition.Id);

    /// <summary>
    /// Inspects a leader's batches before they are appended, under the partition's write lock. True if the replica may have missed
    /// tombstones and has set its log aside, to fetch it anew. It is only reported if the leader may lack records that it has.
    /// </summary>
    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public bool TryRestart(
        Partition partition, int leaderId, ReadOnlySpan<byte> batches, FetchResponse.PartitionData response, long wallClockMs)
    {
        PartitionLog log = partition.Log;
        if (!log.Config.IsCompacted || _settled.TryGetValue(partition, out _)) return false;
        bool lacksCommitted = log.LogEndOffset < response.HighWatermark;
        if (log.LogEndOffset == log.LogStartOffset || (!lacksCommitted && partition.IsInSync))
        {
            Settle(partition);
        }
        else if (lacksCommitted && HasGap(log.LogEndOffset, batches)
            && (log.WasLongAbsent || IsOlderThanTombstones(log, leaderId, wallClockMs)))
        {
            bool restarts = response.IsIntact && !log.MayHaveErasedKeys;
            if (restarts)
            {
                RepairLog.FetchedAnew(logger, partition.Name, log.LogEndOffset, leaderId);
                log.TruncateFullyAndStartAt(response.LogStartOffset, wallClockMs);
            }
            else
            {
                log.MarkErasedKeys();
                RepairLog.MayHaveErasedKeys(logger, partition.Name, log.LogEndOffset, log.DirectoryPath);
                host.Withdrawals.Report(partition.Id, ReplicaFaults.MissedTombstones);
            }

            Settle(partition);
            return restarts;
        }

        return false;
    }

    private static bool HasGap(long nextOffset, ReadOnlySpan<byte> batches)
    {
        for (; RecordBatchView.TryRead(batches, out RecordBatchView batch) == RecordBatchStatus.Ok; batches = batches[batch.SizeInBytes..])
        {
            if (batch.RecordCount < batch.NextOffset - nextOffset) return true;
            nextOffset = batch.NextOffset;
        }

        return false;
    }

    private void Settle(Partition partition)
    {
        partition.Log.WasLongAbsent = false;
        _settled.Add(partition, null);
    }

    private bool IsOlderThanTombstones(PartitionLog log, int leaderId, long wallClockMs)
    {
        // Nothing is held for the records that a disk loses when it is rolled back.
        bool isOlderDisk = (PreviousEpoch >= 0 && PreviousEpoch < _lastRun?.Epoch)
            || logs.Directories.Any(directory => directory.IsCopyOfRunningNode && directory.Path == log.LogDirectory);
        bool wasHeld = !isOlderDisk && host.Image.Brokers.GetValueOrDefault(leaderId)?.IsOwn() != false;
        long keptMs = Deadlines.After(log.Config.DeleteRetentionMs, wasHeld ? TombstoneHolds.HoldMsMax(config, host.Image) : 0);
        return (isOlderDisk || logs.AbsenceMs > keptMs) && wallClockMs - log.ReadNewestTimestampMs() > keptMs;
    }
}
