using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Scrubbing;

/// <summary>
/// Reads the closed segments of one log directory once in each period and checks every batch. A thread exists only during a pass.
/// </summary>
public sealed class DirectoryScrub(LogStore logs, LogDirectory directory, ScrubOptions options, TimeProvider time) : IDisposable
{
    // A broker that has just started needs its disks for catching up.
    private const long StartDelayMsMax = 5 * 60 * 1000;
    private const long CheckpointIntervalMs = 60_000;

    // Shorter pauses are added up: a timer is not that exact.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);

    private readonly CancellationTokenSource _stopping = new();
    private volatile ScrubCheckpoint _checkpoint = ScrubCheckpoint.None;
    private long _dueMs = time.GetUtcNow().ToUnixTimeMilliseconds() + Math.Min(options.PeriodMs, StartDelayMsMax);
    private Thread? _thread;
    private bool _isCheckpointRead;
    private TimeSpan _pauseOwed;
    private long _bytesRead;

    public string Directory => directory.Path;

    /// <summary>Bytes read since the broker started.</summary>
    public long BytesRead => Interlocked.Read(ref _bytesRead);

    /// <summary>When the latest complete pass ended, in Unix milliseconds; 0 while that is not known.</summary>
    public long CompletedMs => _checkpoint.CompletedMs;

    private long WallClockMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Starts a pass in the background when one is due. Touches no disk; one thread at a time.</summary>
    public void Tick()
    {
        if (directory.IsOffline || _thread is { IsAlive: true } || WallClockMs < Volatile.Read(ref _dueMs)) return;

        Thread thread = Supervisor.Current.NewThread("scrub", Run);
        if (thread.TryStartDetached()) _thread = thread;
    }

    /// <summary>Ends a pass that is under way; the next start continues it.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _thread?.Join();
        _stopping.Dispose();
    }

    private void Run()
    {
        try
        {
            Volatile.Write(ref _dueMs, WallClockMs + Math.Min(options.PeriodMs, StartDelayMsMax));
            directory.Environment.Attempt("scrub", directory.Path, this, static scrub => scrub.RunIfDue());
        }
        catch (OperationCanceledException)
        {
            directory.Attempt("write scrub checkpoint", () => _checkpoint.Write(directory.Store));
        }
    }

    private void RunIfDue()
    {
        _checkpoint = _isCheckpointRead ? _checkpoint : ScrubCheckpoint.Read(directory.Store);
        _isCheckpointRead = true;

        // A start in the future comes from a clock that was wrong.
        long sinceStartMs = WallClockMs - _checkpoint.StartedMs;
        if (_checkpoint.Log.Length == 0 && (sinceStartMs < 0 || sinceStartMs >= options.PeriodMs || _checkpoint.StartedMs == 0))
        {
            _checkpoint = _checkpoint with { StartedMs = WallClockMs };
            Pass();
        }
        else if (_checkpoint.Log.Length > 0)
        {
            Pass();
        }

        Volatile.Write(ref _dueMs, Deadlines.After(_checkpoint.StartedMs, options.PeriodMs));
    }

    private void Pass()
    {
        PartitionLog[] all = [.. logs.Logs.Where(log => log.LogDirectory == directory.Path)];
        double bytesPerSecond = ScrubPace.BytesPerSecond(options, all.Sum(static log => log.SizeBytes));
        string firstLog = _checkpoint.Log;
        long firstOffset = _checkpoint.Offset;
        long savedMs = WallClockMs;
        long bytesBefore = BytesRead;
        foreach (PartitionLog log in all.OrderBy(static log => log.TopicPartition.ToString(), StringComparer.Ordinal))
        {
            string name = log.TopicPartition.ToString();
            if (string.CompareOrdinal(name, firstLog) < 0) continue;

            // Segments that are closed during the pass wait for the next one, or a busy log would never be done.
            long endOffset = log.ActiveSegmentBaseOffset;
            for (long offset = name == firstLog ? firstOffset : 0; NextSegment(log, offset, endOffset) is { } segment;)
            {
                _checkpoint = _checkpoint with { Log = name, Offset = offset };
                Scrub(log, segment, bytesPerSecond);
                offset = segment.BaseOffset + 1;
                if (WallClockMs - savedMs < CheckpointIntervalMs) continue;

                directory.Attempt("write scrub checkpoint", () => (_checkpoint with { Offset = offset }).Write(directory.Store));
                savedMs = WallClockMs;
            }
        }

        _checkpoint = _checkpoint with { CompletedMs = WallClockMs, Log = "", Offset = 0 };
        if (BytesRead == bytesBefore && firstLog.Length == 0) return;

        _checkpoint.Write(directory.Store);
        DamageLog.ScrubCompleted(directory.Environment.Logger, directory.Path, (WallClockMs - _checkpoint.StartedMs) / 1000);
    }

    private static Segment? NextSegment(PartitionLog log, long offset, long endOffset)
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        int at = SegmentList.Floor(all, offset - 1) + 1;
        return !log.IsClosed && !log.IsOffline && at < all.Length - 1 && all[at].BaseOffset < endOffset ? all[at] : null;
    }

    private void Scrub(PartitionLog log, Segment segment, double bytesPerSecond)
    {
        try
        {
            SegmentScrub.Run(segment, read => (position, destination) =>
            {
                long began = time.GetTimestamp();
                int count = read(position, destination);
                Interlocked.Add(ref _bytesRead, count);
                Pause(ScrubPace.PauseAfter(count, time.GetElapsedTime(began), bytesPerSecond));
                return count;
            });
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // As for any read, this fences nothing: the segment may have been deleted meanwhile, or descriptors may have run out.
            if (!segment.IsClosed) StorageLog.ReadFailed(log.Environment.Logger, log.DirectoryPath, segment.BaseOffset, cause.Message);
        }

        if (!segment.Damage.IsEmpty) log.Damage.Report();
    }

    private void Pause(TimeSpan pause)
    {
        _pauseOwed += pause;
        if (_pauseOwed >= PauseMin)
        {
            _stopping.Token.WaitHandle.WaitOne((int)Math.Min(_pauseOwed.TotalMilliseconds, int.MaxValue));
            _pauseOwed = TimeSpan.Zero;
        }

        _stopping.Token.ThrowIfCancellationRequested();
    }
}
