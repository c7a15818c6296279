using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Tools.Balance;

namespace KafkaCompatBroker.Tools.Mirrors.Copying;

/// <summary>Waits until partitions have been copied up to the ends of a point, and shows the progress with the time left.</summary>
/// <param name="context">The run.</param>
/// <param name="report">Ends the wait after a signal.</param>
/// <param name="pace">Has the copied bytes.</param>
/// <param name="targets">Each partition with its start and end in the point.</param>
internal sealed class CopyWait(
    ToolContext context, CopyReport report, CopyPace pace, IEnumerable<(PartitionCopy Copy, LogRange Range)> targets)
{
    private const int PollMs = 10;
    private const int LogEveryMs = 10_000;

    private readonly List<(PartitionCopy Copy, LogRange Range)> _waiting = [.. targets];
    private readonly Dictionary<PartitionCopy, long> _seenEnds = [];
    private readonly long _beganMs = context.NowMs;
    private readonly long _beganBytes = pace.Bytes;
    private long _logAtMs = context.NowMs + LogEveryMs;
    private long _doneOffsets;

    /// <summary>Why a partition lacks records below an offset; null if it lacks none.</summary>
    public static string? FindProblem(PartitionCopy copy, long end) =>
        HasReached(copy, end) ? null : copy.Problem ?? $"The source returns no records at offset {Math.Max(0, copy.End)}.";

    /// <summary>
    /// Returns true when each partition has arrived or failed, or none has moved for a while. Returns false at the deadline.
    /// </summary>
    public bool Run(int patienceMs, long deadlineMs = long.MaxValue)
    {
        using ProgressLine line = new(context, isWanted: true);
        long movedAtMs = context.NowMs;
        long lastLeft = -1;
        for (long left = Measure(); _waiting.Count > 0; left = Measure())
        {
            long nowMs = context.NowMs;
            if (left + _waiting.Count != lastLeft || pace.IsHoldingBack)
            {
                movedAtMs = nowMs;
                lastLeft = left + _waiting.Count;
            }

            if (nowMs - movedAtMs > patienceMs) return true;
            if (nowMs >= deadlineMs) return false;
            if (line.IsDue) line.Show(Progress(left));
            if (!context.ShowsProgress && nowMs >= _logAtMs)
            {
                context.Log("INFO", Progress(left));
                _logAtMs = nowMs + LogEveryMs;
            }

            report.Pause(PollMs + (_waiting.Count / 100));
        }

        return true;
    }

    private static bool HasReached(PartitionCopy copy, long end) =>
        copy.Rules.Limit == CopyRules.NoLimit ? copy.End >= end && copy.NeedsNewCopy is null : copy.IsDone;

    /// <summary>Drops the partitions that need no more waiting, and returns the offsets that the others lack.</summary>
    private long Measure()
    {
        long left = 0;
        _waiting.RemoveAll(each =>
        {
            (PartitionCopy copy, LogRange range) = each;
            long end = Math.Clamp(copy.End, range.Start, range.End);
            if (copy.End >= 0)
            {
                _doneOffsets += end - _seenEnds.GetValueOrDefault(copy, end);
                _seenEnds[copy] = end;
            }

            if (HasReached(copy, range.End) || copy.IsFailed || copy.IsRemoved) return true;
            left += range.End - end;
            return false;
        });
        return left;
    }

    private string Progress(long left)
    {
        long elapsedMs = Math.Max(1, context.NowMs - _beganMs);
        long bytes = pace.Bytes - _beganBytes;
        string time = _doneOffsets > 0 ? $", about {CopyReport.Span(1000 + (long)((double)left / _doneOffsets * elapsedMs))}" : "";
        string? problem = _waiting.Select(static each => each.Copy.Problem is { } text ? $" {each.Copy.Key}: {text}" : null)
            .FirstOrDefault(static text => text is not null);
        return $"{BalanceClient.Size(bytes)} copied, {BalanceClient.Size(bytes * 1000.0 / elapsedMs)}/s. "
            + $"Left: {CopyReport.Count(left, "offset")} in {CopyReport.Count(_waiting.Count, "partition")}{time}.{problem}";
    }
}
