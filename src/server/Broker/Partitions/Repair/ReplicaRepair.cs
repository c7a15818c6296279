using KafkaCompatBroker.Broker.Partitions.DiskFaults;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>
/// Repairs one replica, from the discovery of damage until none is left. It has neither a thread nor a connection: the caller enumerates
/// <see cref="Attempt"/> on a thread that may wait for the disk, and sends each fetch before it moves to the next.
/// </summary>
internal sealed class ReplicaRepair(
    Partition partition, ReplicaWithdrawals withdrawals, int brokerId, long timeoutMs, TimeProvider time, ILogger logger)
{
    private readonly RepairSchedule _schedule = new(time.MonotonicMs(), timeoutMs);

    // The damage is a finding already.
    private readonly RepeatedFailures _warnings = new(time);

    public Partition Partition => partition;

    /// <summary>Damaged ranges that were wholly replaced by a good copy.</summary>
    public int RepairedCount { get; private set; }

    public bool IsDone => !partition.Log.Damage.IsKnown;

    private long WallClockMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Takes the step that is due. The enumeration throws the I/O exceptions of the log; see <see cref="Failed"/>.</summary>
    public IEnumerable<RepairFetch> Attempt()
    {
        partition.Log.Damage.Investigate();
        ReplicaReport replica = partition.Report();
        int othersInSync = replica.Assignment.Isr.Count(member => member != brokerId);
        int? ledEpoch = replica.IsLeader ? replica.Assignment.LeaderEpoch : null;
        RepairAction action = IsDone ? RepairAction.Wait : _schedule.Decide(ledEpoch, othersInSync, replica.InSyncMin, time.MonotonicMs());
        if (action == RepairAction.HandOver)
        {
            withdrawals.Report(partition.Id, ReplicaFaults.Damaged);
            yield break;
        }

        // A follower stays in the ISR while it repairs: it serves no damaged batch, and the rest of its copy still counts.
        withdrawals.Clear(partition.Id, ReplicaFaults.Damaged);
        if (action == RepairAction.Wait) yield break;

        long fromOffset = 0;
        while (replica.Log.Damage.BeginRepair(fromOffset, WallClockMs) is { } segment)
        {
            using (segment)
            {
                fromOffset = segment.BaseOffset + 1;
                if (!RepairSchedule.IsRepairable(replica.IsLeader, segment.Ranges[^1].NextOffset, replica.HighWatermark)) break;
                foreach (RepairFetch fetch in Repair(segment, replica)) yield return fetch;
            }
        }

        if (!IsDone) _schedule.BackOff(time.MonotonicMs());
    }

    /// <summary>Logs the exception of an attempt and backs off.</summary>
    public void Failed(Exception cause)
    {
        if (ShouldLog(cause.Message)) RepairLog.Failed(logger, partition.Name, cause.Message);
        _schedule.BackOff(time.MonotonicMs());
    }

    /// <summary>The repair is done, or the replica is gone.</summary>
    public void End() => withdrawals.Clear(partition.Id, ReplicaFaults.Damaged);

    private static DamagedReplica Describe(ReplicaReport replica)
    {
        PartitionLog log = replica.Log;
        return new(log.LogStartOffset, replica.HighWatermark, log.Config.IsCompacted, log.EpochOf)
        {
            MayHaveGaps = log.Damage.MayHaveGaps,
            HasLost = log.HasLost,
        };
    }

    private IEnumerable<RepairFetch> Repair(SegmentRepair segment, ReplicaReport replica)
    {
        List<FilledRange> filled = [];
        foreach (DamagedRange range in segment.Ranges)
        {
            foreach (RepairFetch fetch in Fill(segment, range, replica, filled)) yield return fetch;
            if (filled.Count == 0 || filled[^1].Range != range) yield break;
        }

        if (!segment.TryCommit()) yield break;

        foreach ((DamagedRange range, int source, bool isDifferent) in filled.Where(static done => done.Source >= 0))
        {
            if (isDifferent) RepairLog.CompactedDifferently(logger, range.FirstOffset, range.LastOffset, partition.Name);
            if (segment.Lost.Any(lost => lost.FirstOffset < range.NextOffset && lost.LastOffset >= range.FirstOffset)) continue;

            RepairedCount++;
            RepairLog.Repaired(logger, range.FirstOffset, range.LastOffset, partition.Name, source);
        }

        foreach (LostRange lost in segment.Lost)
        {
            string path = Path.Combine(replica.Log.DirectoryPath, lost.FileName);
            RepairLog.Lost(logger, lost.FirstOffset, lost.LastOffset, partition.Name, path);
        }
    }

    // Adds the range to those that are filled, unless the repair has to wait.
    private IEnumerable<RepairFetch> Fill(SegmentRepair segment, DamagedRange range, ReplicaReport replica, List<FilledRange> filled)
    {
        PartitionLog log = replica.Log;
        DamagedReplica local = Describe(replica);
        int[] sources = Sources(replica.Assignment);

        // Records below the log start offset are deleted, and nothing older depends on the range then.
        bool comparesSizes = local.IsCompacted && range.SizeBytes > 0 && range.FirstOffset >= local.LogStartOffset;
        CompactedSources compared = new(range.SizeBytes);
        foreach (RepairFetch fetch in comparesSizes ? Compare(range, local, sources, compared) : []) yield return fetch;
        if (comparesSizes && !compared.HasEqual && TryRestoreHeader(segment, range, filled)) yield break;

        // No replica has compacted what is not stable.
        if (local.IsCompacted && !compared.HasEqual && sources.Length > 0 && range.NextOffset > local.LogStartOffset
            && range.NextOffset <= log.LastStableOffset)
        {
            CompactedLogRepair anew = new(log, local, WallClockMs);
            foreach (RepairFetch fetch in anew.Run(range, sources)) yield return fetch;
            if (anew.Source is { } from)
            {
                RepairedCount++;
                RepairLog.CopiedAnew(logger, range.FirstOffset, range.LastOffset, partition.Name, from);
            }

            if (anew.Source is not null || anew.MustRetry || !MayGiveUp(segment, range.FirstOffset, anew.Unavailable, sources.Length))
            {
                yield break;
            }
        }

        if (compared.AreAllSmaller && !MayGiveUp(segment, range.FirstOffset, compared.Unavailable, sources.Length)) yield break;
        if (compared.AreAllSmaller) segment.ExpectIncomplete(range);

        bool readsCommitted = local.IsCompacted && !compared.HasEqual && range.NextOffset <= log.LastStableOffset;
        RangeRepair repair = new(range.FirstOffset, range.NextOffset, local, compared.Order(sources));
        int lastSource = -1;
        while (!repair.IsDone)
        {
            if (repair.Source is { } source)
            {
                RepairFetch fetch = new(source, partition.Log, repair.Offset, readsCommitted);
                yield return fetch;
                repair.Take(fetch.Result).ForEach(batch => segment.Add(batch.Span));
                lastSource = source;
            }
            else
            {
                if (repair.Offset == range.FirstOffset && TryRestoreHeader(segment, range, filled)) yield break;
                if (!MayGiveUp(segment, repair.Offset, repair.Unavailable, sources.Length)) yield break;
                (long firstOffset, long nextOffset) = repair.GiveUp();
                if (range.SizeBytes > 0 || firstOffset > log.LogStartOffset) segment.GiveUp(firstOffset, nextOffset);
                else if (TryStartAt(log, nextOffset)) lastSource = -1;
                else yield break;
            }
        }

        // A source may have compacted since the comparison, or several may have delivered a part each.
        bool isDifferent = comparesSizes && repair.SizeBytes != range.SizeBytes;
        bool isReported = segment.Lost is [.., var last] && last.LastOffset >= range.FirstOffset;
        if (isDifferent && compared.HasEqual) yield break;
        if (isDifferent && repair.SizeBytes < range.SizeBytes && !isReported)
        {
            if (!MayGiveUp(segment, range.FirstOffset, compared.Unavailable, sources.Length)) yield break;
            segment.ExpectIncomplete(range);
        }

        filled.Add(new(range, lastSource, isDifferent));
    }

    // Removing the oldest segments is how Kafka's operators make room, so the log goes on after them.
    private bool TryStartAt(PartitionLog log, long offset)
    {
        long before = log.LogStartOffset;
        if (!log.AdvanceLogStartOffset(offset)) return false;
        if (offset > before) RepairLog.StartsLater(logger, before, offset - 1, partition.Name);
        return true;
    }

    private IEnumerable<RepairFetch> Compare(DamagedRange range, DamagedReplica local, int[] sources, CompactedSources compared)
    {
        foreach (int source in sources.TakeWhile(_ => !compared.HasEqual))
        {
            RangeRepair trial = new(range.FirstOffset, range.NextOffset, local, [source]);
            while (!trial.IsDone && trial.Source is not null)
            {
                RepairFetch fetch = new(source, partition.Log, trial.Offset, readsCommitted: false);
                yield return fetch;
                _ = trial.Take(fetch.Result);
            }

            compared.Note(source, trial);
        }
    }

    private bool TryRestoreHeader(SegmentRepair segment, DamagedRange range, List<FilledRange> filled)
    {
        bool isRestored = segment.TryRestoreHeader(range);
        if (isRestored) filled.Add(new(range, brokerId, IsDifferent: false));
        return isRestored;
    }

    // The leader first, then the ISR. A replica that is not in sync may still have an old batch that all others have lost.
    private int[] Sources(PartitionAssignment assignment) =>
    [
        .. assignment.Replicas.Where(other => other != brokerId)
            .OrderBy(other => other == assignment.Leader ? 0 : assignment.Isr.Contains(other) ? 1 : 2),
    ];

    private bool MayGiveUp(SegmentRepair segment, long offset, List<(int BrokerId, ErrorCode Error)> unavailable, int otherReplicas)
    {
        bool isLacking = _schedule.MayGiveUp(otherReplicas, unavailable.Count, time.MonotonicMs());
        if (segment.HasBadSectors && !_schedule.IsUnreadableForGood(time.MonotonicMs()))
        {
            string reason = $"the device cannot read offset {offset}, and no replica has delivered a copy";
            if (ShouldLog(reason)) RepairLog.Failed(logger, partition.Name, reason);
            return false;
        }

        if (isLacking) return true;

        string brokers = string.Join(", ", unavailable.Order().Select(static source => $"broker {source.BrokerId} ({source.Error})"));
        if (brokers.Length > 0 && ShouldLog($"{offset} {brokers}")) RepairLog.Waiting(logger, partition.Name, offset, brokers);
        return false;
    }

    private bool ShouldLog(string reason) => _warnings.ShouldLog("repair", reason);

    private sealed record FilledRange(DamagedRange Range, int Source, bool IsDifferent);
}
