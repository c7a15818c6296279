using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Checks the files of a running metadata log in the background, once a period. Everything but the reading happens on the driver's thread.
/// </summary>
internal sealed class MetadataScrub(ScrubOptions? options, MetadataLogFiles files, TimeProvider time, ILogger logger) : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly RetriedWork _retries = new("scrub of the metadata log", failing: files.Failing);
    private Task? _pass;
    private long? _startedMs;

    /// <summary>When the next pass begins.</summary>
    public long DueMs => options is not null && _pass is null && _startedMs is { } startedMs
        ? Math.Min(Deadlines.After(startedMs, options.PeriodMs), _retries.DueMs ?? long.MaxValue) : long.MaxValue;

    public static string Describe(MetadataDamage damage) =>
        $"offset {damage.Range.FirstOffset} is damaged or missing at position {damage.Range.Position} of "
        + SegmentName.Of(damage.Segment, SegmentName.LogSuffix);

    public static string Describe(LogPosition snapshot) => $"snapshot {SnapshotName.Of(snapshot)} is damaged or missing";

    /// <summary>Begins a pass when one is due. The check at the start counts as the first.</summary>
    /// <param name="applied">The offset below which the log no longer changes.</param>
    /// <param name="post">Runs an action on the driver's thread.</param>
    /// <param name="found">Gets the description of damage, on the driver's thread.</param>
    public void StartIfDue(long applied, long nowMs, Action<Action> post, Action<string> found)
    {
        _startedMs ??= nowMs;
        if (options is null || nowMs < DueMs) return;
        _startedMs = nowMs;
        LogPosition newest = files.Snapshots.Ids.LastOrDefault();
        _pass = Task.Factory.StartNew(Scan, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        _pass.StopNodeOnFailure();

        void Scan()
        {
            MetadataLogScan? scan = TryScan(options, nowMs, _stopping.Token);
            post(() =>
            {
                _pass = null;
                if (scan is not null && Judge(scan, applied, newest) is { } damage) found(damage);
            });
        }
    }

    /// <summary>Ends a pass in progress; called when the driver's thread has ended.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _pass?.Wait();
        _stopping.Dispose();
    }

    private MetadataLogScan? TryScan(ScrubOptions pace, long startedMs, CancellationToken token)
    {
        try
        {
            MetadataLogScan scan = MetadataLogScan.Scrub(files.Store, files.Log.DirectoryPath, pace, time, token);
            _retries.Reset();
            return scan;
        }
        catch (Exception failure)
        {
            if (!token.IsCancellationRequested) _retries.Postpone(failure, startedMs, RetryPause, Log);
            return null;
        }

        void Log(Exception failure) => QuorumLog.ScrubFailed(logger, failure);
    }

    // The scan held no lock, so only what was there both before and after it counts.
    private string? Judge(MetadataLogScan scan, long applied, LogPosition newest)
    {
        long start = files.Log.StartOffset;
        foreach (LogPosition id in files.Snapshots.Ids)
        {
            if (scan.DamagedSnapshots.Contains(id) || (id == newest && scan.Snapshot.Offset < id.Offset)) return Describe(id);
        }

        if (start >= applied) return null;
        if (scan.Damage.FirstOrDefault(damage => damage.Range.FirstOffset < applied && damage.Range.NextOffset > start) is { } inUse)
        {
            return Describe(inUse);
        }

        return scan.Cut is null && scan.UsableEnd.Offset < applied ? $"offsets from {scan.UsableEnd.Offset} on are missing" : null;
    }
}
