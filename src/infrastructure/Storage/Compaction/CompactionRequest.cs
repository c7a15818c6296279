using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>How far the compaction is that a caller has asked for.</summary>
/// <param name="Obstacle">Why the cleaner cannot go on now, as a clause about the replica; null if it can.</param>
/// <param name="RetryAtMs">When the obstacle ends, if that is known.</param>
public sealed record CompactionRequest(bool IsDone, string? Obstacle = null, long? RetryAtMs = null)
{
    /// <summary>Whether this call has given the cleaner the work.</summary>
    public bool IsNew { get; private init; }

    public bool HasOpenTransaction { get; private init; }

    /// <summary>Has the cleaner compact a log below an offset, however little of it is dirty. It may read the disk.</summary>
    /// <param name="wake">Ends the cleaner's backoff.</param>
    internal static CompactionRequest Make(PartitionLog log, long endOffset, Action wake, long wallClockMs)
    {
        if (!log.Config.IsCompacted) return new(false, "has a cleanup.policy that does not include compact");
        if (Math.Max(log.CleanedUpTo, log.LogStartOffset) >= endOffset) return new(true);

        // The cleaner would otherwise roll the log after every fetch until then.
        if (log.HighWatermark < endOffset) return new(false, $"has not yet replicated offset {endOffset - 1}");
        CompactionDeadline deadline = log.Compactor.Deadline;
        bool isNew = deadline.RequestedEnd < endOffset;
        if (isNew) deadline.RequestedEnd = endOffset;
        CompactionRequest state = FindObstacle(log, endOffset, wallClockMs);

        // An obstacle may have ended while the cleaner slept.
        if (isNew || state.Obstacle is null) wake();
        return state with { IsNew = isNew };
    }

    private static CompactionRequest FindObstacle(PartitionLog log, long endOffset, long wallClockMs)
    {
        if (log.Damage.IsKnown || log.IsUncleanable) return new(false, "has a damaged batch. Run kafka-broker doctor");
        if (log.Compactor.Backoff.IsWaiting(wallClockMs)) return new(false, "has failed to compact. Run kafka-broker doctor");
        Segment[] segments = log.Segments.All.ToArray();
        long wholeEnd = Array.Find(segments, segment => segment.BaseOffset >= endOffset)?.BaseOffset ?? endOffset;
        if (log.LastStableOffset < Math.Min(wholeEnd, log.HighWatermark))
        {
            return new(false, $"has an open transaction from offset {log.LastStableOffset}") { HasOpenTransaction = true };
        }

        long lagMs = log.Config.MinCompactionLagMs;
        long readyMs = lagMs == 0 ? 0 : segments
            .Where(segment => segment.BaseOffset < endOffset && segment.End.NextOffset > log.CleanedUpTo)
            .Select(segment => Deadlines.After(segment.RetentionTimestampMs(), lagMs)).DefaultIfEmpty().Max();

        // The cleaner disregards a jump of the clock until it has settled.
        long waitMs = readyMs - log.ReadClock(wallClockMs).For(lagMs);
        if (waitMs <= 0) return new(false);
        string obstacle = readyMs > wallClockMs ? "has records that are younger than min.compaction.lag.ms"
            : "still waits for min.compaction.lag.ms, because the clock has jumped forward, as it does after the machine has slept";
        return new(false, obstacle, Math.Max(readyMs, wallClockMs + Math.Min(waitMs, ExpiryTime.SettlingMs)));
    }
}
