using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Decides when a snapshot is due, writes it in the background, and deletes the snapshots and segments that newer snapshots have replaced.
/// A snapshot also repairs damage in what has been applied, because the state in memory holds all of that.
/// Everything but the writing happens on the driver's thread.
/// </summary>
internal sealed class SnapshotKeeper(
    MetadataLogOptions options, SnapshotStore snapshots, RaftLogAdapter log, FailingWork failing, ILogger logger)
{
    private static readonly TimeSpan RetryPauseMin = TimeSpan.FromSeconds(1);

    private readonly RetriedWork _retries = new("metadata snapshot", failing: failing);
    private (LogPosition? Id, long? TimestampMs) _oldest;
    private Task _writing = Task.CompletedTask;
    private long _lastMs = long.MinValue;
    private bool _isRepairDue;
    private LogPosition? _repair;

    /// <summary>The snapshot that is being written, if any.</summary>
    public Task Writing => _writing;

    /// <summary>How often damage was found.</summary>
    public int RepairCount { get; private set; }

    /// <summary>Makes a snapshot due that replaces all older ones and the log below it.</summary>
    public void Repair(string finding)
    {
        if (_isRepairDue || _repair is not null) return;
        QuorumLog.Damaged(logger, log.DirectoryPath, finding);
        RepairCount++;
        _isRepairDue = true;
    }

    /// <summary>Begins a snapshot when one is due.</summary>
    /// <param name="node">The core, whose high watermark the feed has reached.</param>
    /// <param name="feed">Says how much has been applied.</param>
    /// <param name="machine">Provides the state.</param>
    /// <param name="done">Called on another thread with the outcome; must post it to the driver's thread.</param>
    public void WriteIfDue(
        RaftNode node, CommittedFeed feed, IMetadataStateMachine machine, long nowMs, Action<LogPosition, Exception?> done)
    {
        if (_lastMs == long.MinValue) _lastMs = nowMs;
        if (!_writing.IsCompleted || feed.IsInTransaction || feed.Applied == 0 || nowMs < _retries.DueMs) return;
        var isRepair = _isRepairDue;
        var isDue = feed.BytesSinceSnapshot >= options.SnapshotBytes
            || (options.SnapshotIntervalMs > 0 && nowMs - _lastMs >= options.SnapshotIntervalMs);
        if (!isRepair && _retries.DueMs is null && (!isDue || feed.BytesSinceSnapshot == 0)) return;
        var (id, voters) = node.SnapshotIdentity(feed.Applied);
        _lastMs = nowMs;
        _retries.Begin();
        feed.SnapshotTaken();
        if (!isRepair && snapshots.Ids.Contains(id))
        {
            _retries.Reset();
            return;
        }

        if (isRepair)
        {
            _isRepairDue = false;
            _repair = id;
        }

        var timestampMs = feed.TimestampMs;
        var kraftVersion = node.AreVotersRecorded ? MetadataBatches.DynamicVotersVersion : (short)0;
        var records = machine.SnapshotRecords();
        _writing = Workers.Run(() =>
        {
            Exception? failure = null;
            try
            {
                FaultPoints.Pass("metadata snapshot");
                snapshots.Write(id, timestampMs, kraftVersion, voters, records);
            }
            catch (Exception e)
            {
                failure = e;
            }
            done(id, failure);
        });
        _writing.StopNodeOnFailure();
    }

    /// <summary>Handles the outcome of writing a snapshot.</summary>
    public void Written(RaftNode? node, LogPosition id, Exception? failure, long nowMs)
    {
        var isRepair = id == _repair;
        if (isRepair) _repair = null;
        if (failure is not null)
        {
            // The log still has all records.
            _retries.Postpone(failure, nowMs, RetryPauseMin, cause => QuorumLog.SnapshotFailed(logger, cause, SnapshotName.Of(id)));
            _isRepairDue |= isRepair;
            return;
        }

        _retries.Reset();
        snapshots.Added(id);
        node?.SnapshotTaken(id);
        QuorumLog.SnapshotWritten(logger, SnapshotName.Of(id));
        // A leader's snapshot may have replaced the log meanwhile.
        if (!isRepair || id.Offset < log.StartOffset) return;
        log.StartAt(id);
        node?.LogStartRaised(id);
        QuorumLog.DamageReplaced(logger, SnapshotName.Of(id));
    }

    /// <summary>
    /// Deletes the oldest snapshot, and the log below the next one, while the retention time or size is exceeded. The newest snapshot is
    /// kept.
    /// </summary>
    public void Clean(RaftNode node, long wallClockMs)
    {
        log.Tick();
        while (snapshots.Ids.Take(2).ToArray() is [var oldest, var next] && IsSuperfluous(oldest, wallClockMs))
        {
            snapshots.Delete(oldest);
            log.DeleteBelow(next.Offset);
            node.LogStartRaised(next);
            QuorumLog.SnapshotDeleted(logger, SnapshotName.Of(oldest), next.Offset);
        }
    }

    private bool IsSuperfluous(LogPosition oldest, long wallClockMs)
    {
        if (options.RetentionBytes >= 0 && log.SizeBytes + snapshots.Ids.Sum(snapshots.SizeBytes) > options.RetentionBytes) return true;
        if (options.RetentionMs < 0) return false;
        if (_oldest.Id != oldest) _oldest = (oldest, snapshots.LastContainedTimestampMs(oldest));
        return _oldest.TimestampMs is { } known && wallClockMs - known > options.RetentionMs;
    }
}
