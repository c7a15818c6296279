using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>Waits until partitions have been copied up to the ends of a point, and shows the progress with the time left.</summary>
/// <param name="report">Ends the wait after a signal.</param>
/// <param name="copier">Has the copied bytes.</param>
/// <param name="targets">Each partition with its start and end in the point.</param>
public sealed class CopyWait(CopyReport report, ICopier copier, IEnumerable<(PartitionCopy Copy, LogRange Range)> targets)
{
    private const int PollMs = 10;

    private readonly List<(PartitionCopy Copy, LogRange Range)> _waiting = [.. targets];
    private readonly Dictionary<PartitionCopy, long> _seenEnds = [];
    private readonly long _beganMs = report.NowMs;
    private readonly long _beganBytes = copier.Bytes;
    private long _doneOffsets;

    /// <summary>Reads both sides of a partition whose keys have to be compared. A source that does not change needs none.</summary>
    public Func<PartitionCopy, (LogRead Copied, LogRead Source)>? Readers { get; init; }

    /// <summary>Why a partition lacks records below an offset; null if it lacks none.</summary>
    public static string? FindProblem(PartitionCopy copy, long end) =>
        HasReached(copy, end) ? null : copy.Problem ?? (HasRecords(copy, end) ? "Its keys are being compared." : null)
            ?? $"The source returns no records at offset {Math.Max(0, copy.End)}.";

    /// <summary>
    /// Returns true when each partition has arrived or failed, or none has moved for a while. Returns false at the deadline.
    /// </summary>
    public bool Run(int idleTimeoutMs, long deadlineMs = long.MaxValue)
    {
        long movedAtMs = report.NowMs;
        long lastLeft = -1;
        for (long left = Measure(); _waiting.Count > 0; left = Measure())
        {
            bool hasChecked = CheckKeys(deadlineMs);
            long nowMs = report.NowMs;
            bool isThrottled = copier.IsThrottled && _waiting.Exists(static each => each.Copy.Problem is null);
            if (left + _waiting.Count != lastLeft || hasChecked || isThrottled)
            {
                movedAtMs = nowMs;
                lastLeft = left + _waiting.Count;
            }

            if (nowMs - movedAtMs > idleTimeoutMs) break;
            if (nowMs >= deadlineMs) return false;
            report.ShowProgress(() => Progress(left));
            report.Pause(PollMs + (_waiting.Count / 100));
        }

        report.ShowProgress(null);
        return true;
    }

    /// <summary>Reads a source for a comparison of keys: within --bytes-per-second, with progress, and until a signal.</summary>
    internal static LogRead Paced(TopicPartition key, LogRead source, CopyReport report, ICopier copier) => offset =>
    {
        report.ShowProgress(() => $"Comparing the keys of {key}, at offset {offset}.");
        report.Pause(0);
        Fetched fetched = source(offset);
        copier.Throttle(fetched.Batches.Length);
        return fetched;
    };

    // A backup compares keys after its last pass.
    private static bool HasReached(PartitionCopy copy, long end) =>
        HasRecords(copy, end) && !(copy.HasUncheckedGaps && copy.Rules.Limit == CopyRules.NoLimit);

    private static bool HasRecords(PartitionCopy copy, long end) =>
        copy.Rules.Limit == CopyRules.NoLimit ? copy.End >= Target(copy, end) && copy.NeedsNewCopy is null : copy.IsDone;

    private static long Target(PartitionCopy copy, long end) => Math.Max(end, Math.Min(copy.NeededEnd, copy.EndMax));

    private bool CheckKeys(long deadlineMs)
    {
        bool hasChecked = false;
        foreach ((PartitionCopy copy, LogRange range) in _waiting)
        {
            if (hasChecked && report.NowMs >= deadlineMs) break;
            bool isDue = copy.AwaitsKeyCheck || (HasRecords(copy, range.End) && !HasReached(copy, range.End));
            if (!isDue && copy.KeyCheck is null) continue;
            hasChecked |= report.Try($"{copy.Key}: the keys will be compared again.", () => CheckKeys(copy, deadlineMs), isOptional: true);
        }

        return hasChecked;
    }

    private void CheckKeys(PartitionCopy copy, long deadlineMs)
    {
        (LogRead copied, LogRead source) = Readers!(copy);
        KeyCheck check = copy.KeyCheck ?? new(copy, copied, Paced(copy.Key, source, report, copier), report.WallClockMs);

        // A check that throws begins again.
        copy.KeyCheck = null;
        while (copy.KeyCheck is null && check.Step())
        {
            if (report.NowMs >= deadlineMs) copy.KeyCheck = check;
        }
    }

    /// <summary>Drops the partitions that need no more waiting, and returns the offsets that the others lack.</summary>
    private long Measure()
    {
        long left = 0;
        _waiting.RemoveAll(each =>
        {
            (PartitionCopy copy, LogRange range) = each;
            if (copy.Rules.Limit == CopyRules.NoLimit) range = range with { End = Target(copy, range.End) };
            long end = Math.Clamp(copy.End, range.Start, range.End);
            if (copy.End >= 0)
            {
                _doneOffsets += end - _seenEnds.GetValueOrDefault(copy, end);
                _seenEnds[copy] = end;
            }

            bool hasReached = HasReached(copy, range.End);
            copy.HasCaughtUp |= hasReached;
            bool hasEnded = hasReached || copy.IsFailed || copy.IsRemoved;
            if (copy.TakeWarning() is { } warning) report.Warn(warning);
            if (hasEnded) return true;
            left += range.End - end;
            return false;
        });
        return left;
    }

    private string Progress(long left)
    {
        long elapsedMs = Math.Max(1, report.NowMs - _beganMs);
        long bytes = copier.Bytes - _beganBytes;
        string time = _doneOffsets > 0 ? $", about {CopyReport.Span(1000 + (long)((double)left / _doneOffsets * elapsedMs))}" : "";
        string? problem = _waiting.Select(static each => each.Copy.Problem is { } text ? $" {each.Copy.Key}: {text}" : null)
            .FirstOrDefault(static text => text is not null);
        return $"{CopyReport.Size(bytes)} copied, {CopyReport.Size(bytes * 1000.0 / elapsedMs)}/s. "
            + $"Left: {CopyReport.Count(left, "offset")} in {CopyReport.Count(_waiting.Count, "partition")}{time}.{problem}";
    }
}
