using KafkaCompatBroker.Broker.Partitions.Directories;
using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Damage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>
/// Repairs one replica, from the discovery of damage until none is left. It has neither a thread nor a connection: the caller enumerates
/// <see cref="Attempt"/> on a thread that may wait for the disk, and sends each fetch before it moves to the next.
/// </summary>
internal sealed class ReplicaRepair(
    Partition partition, ReplicaWithdrawals withdrawals, int brokerId, long timeoutMs, TimeProvider time, ILogger logger)
{
    private readonly RepairSchedule _schedule = new(MonotonicMs(time), timeoutMs);
    private readonly HashSet<(long Offset, string Brokers)> _loggedWaits = [];
    private string? _lastWarning;

    public Partition Partition => partition;

    /// <summary>Damaged ranges that were wholly replaced by a good copy.</summary>
    public int RepairedCount { get; private set; }

    public bool IsDone => !partition.Log.Damage.IsKnown;

    /// <summary>Takes the step that is due. The enumeration throws the I/O exceptions of the log; see <see cref="Failed"/>.</summary>
    public IEnumerable<RepairFetch> Attempt()
    {
        partition.Log.Damage.Investigate();
        ReplicaReport replica = partition.Report();
        int othersInSync = replica.Assignment.Isr.Count(member => member != brokerId);
        RepairAction action = IsDone
            ? RepairAction.Wait : _schedule.Decide(replica.IsLeader, othersInSync, replica.InSyncMin, MonotonicMs(time));
        if (action == RepairAction.HandOver)
        {
            withdrawals.Report(partition.Id, ReplicaFaults.Damaged);
            yield break;
        }

        // A follower stays in the ISR while it repairs: it serves no damaged batch, and the rest of its copy still counts.
        withdrawals.Clear(partition.Id, ReplicaFaults.Damaged);
        if (action == RepairAction.Wait) yield break;

        long fromOffset = 0;
        while (replica.Log.Damage.BeginRepair(fromOffset, time.GetUtcNow().ToUnixTimeMilliseconds()) is { } segment)
        {
            using (segment)
            {
                fromOffset = segment.BaseOffset + 1;
                if (!RepairSchedule.IsRepairable(replica.IsLeader, segment.Ranges[^1].NextOffset, replica.HighWatermark)) break;
                foreach (RepairFetch fetch in Repair(segment, replica)) yield return fetch;
            }
        }

        if (!IsDone) _schedule.BackOff(MonotonicMs(time));
    }

    /// <summary>Logs the exception of an attempt and backs off.</summary>
    public void Failed(Exception cause)
    {
        if (IsNewWarning(cause.Message)) RepairLog.Failed(logger, partition.Name, cause.Message);
        _schedule.BackOff(MonotonicMs(time));
    }

    /// <summary>The repair is done, or the replica is gone.</summary>
    public void End() => withdrawals.Clear(partition.Id, ReplicaFaults.Damaged);

    private static long MonotonicMs(TimeProvider time) => time.GetTimestamp() / (time.TimestampFrequency / 1000);

    private IEnumerable<RepairFetch> Repair(SegmentRepair segment, ReplicaReport replica)
    {
        PartitionLog log = replica.Log;
        DamagedReplica local = new(log.LogStartOffset, replica.HighWatermark, log.Config.IsCompacted, log.EpochOf);
        int[] sources = Sources(replica.Assignment);
        List<(DamagedRange Range, int Source)> repaired = [];
        List<LostRange> lost = [];
        foreach (DamagedRange range in segment.Ranges)
        {
            RangeCopy copy = new(range.FirstOffset, range.NextOffset, local, sources);
            (int lastSource, int lostBefore) = (-1, lost.Count);
            while (!copy.IsDone)
            {
                if (copy.Source is { } source)
                {
                    RepairFetch fetch = new(source, partition, copy.Offset, local.IsCompacted && range.NextOffset <= log.LastStableOffset);
                    yield return fetch;
                    copy.Take(fetch.Result).ForEach(batch => segment.Add(batch.Span));
                    lastSource = source;
                    continue;
                }

                if (copy.Offset == range.FirstOffset && segment.TryRestoreHeader(range))
                {
                    lastSource = brokerId;
                    break;
                }

                if (!MayGiveUp(segment, copy, sources.Length)) yield break;
                (long firstOffset, long nextOffset) = copy.GiveUp();
                segment.GiveUp(firstOffset, nextOffset);
                lost.Add(new(firstOffset, nextOffset - 1));
            }

            if (lastSource >= 0 && lost.Count == lostBefore) repaired.Add((range, lastSource));
        }

        if (!segment.TryCommit()) yield break;

        RepairedCount += repaired.Count;
        repaired.ForEach(done => RepairLog.Repaired(logger, done.Range.FirstOffset, done.Range.LastOffset, partition.Name, done.Source));
        lost.ForEach(range => RepairLog.Lost(
            logger, range.FirstOffset, range.LastOffset, partition.Name, Path.Combine(log.DirectoryPath, range.FileName)));
    }

    // The leader first, then the ISR. A replica that is not in sync may still have an old batch that all others have lost.
    private int[] Sources(PartitionAssignment assignment) =>
    [
        .. assignment.Replicas.Where(other => other != brokerId)
            .OrderBy(other => other == assignment.Leader ? 0 : assignment.Isr.Contains(other) ? 1 : 2),
    ];

    private bool MayGiveUp(SegmentRepair segment, RangeCopy copy, int otherReplicas)
    {
        if (segment.HasBadSectors)
        {
            string reason = $"the device cannot read offset {copy.Offset}, and no replica has delivered a copy";
            if (IsNewWarning(reason)) RepairLog.Failed(logger, partition.Name, reason);
            return false;
        }

        if (_schedule.MayGiveUp(otherReplicas, copy.Unavailable.Count, MonotonicMs(time))) return true;

        string brokers = string.Join(", ", copy.Unavailable.Order().Select(static source => $"broker {source.BrokerId} ({source.Error})"));
        if (brokers.Length > 0 && _loggedWaits.Add((copy.Offset, brokers))) RepairLog.Waiting(logger, partition.Name, copy.Offset, brokers);
        return false;
    }

    private bool IsNewWarning(string text)
    {
        bool isNew = text != _lastWarning;
        _lastWarning = text;
        return isNew;
    }
}
