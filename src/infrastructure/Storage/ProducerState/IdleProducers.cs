namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>Decides which producers of one log may be forgotten before the periodic expiry, when memory is short.</summary>
/// <remarks>
/// The node's own clock decides, because clients choose their timestamps. It says nothing about batches that were replayed or copied
/// later, so those are judged by their timestamps, unless the order of the log suggests that the producer is active.
/// </remarks>
internal static class IdleProducers
{
    /// <summary>Far longer than clients retry a batch by default.</summary>
    public const long IdleMsMin = 15 * 60_000;

    /// <summary>So many of the last producers of a log are never judged by their timestamps.</summary>
    public const int NewestKept = 16;

    public static void ForgetIdle(this ProducerStates states, long idleMs)
    {
        if (states.Memory is not { } memory) return;
        states.Forget(states.Producers.Where(IsIdle), isEarly: true);

        // So short a time by the clients' clocks can be wrong, so it counts only if the node would otherwise run out of memory.
        if (memory.IsAboveCeiling) states.Forget(FindOld(states.Producers, memory.WallClockMs - idleMs), isEarly: true);

        bool IsIdle(ProducerEntry entry) => (memory.NowSeconds - entry.AppliedSeconds) * 1000L > idleMs && entry.TransactionFirstOffset < 0;
    }

    /// <summary>Expires replayed producers ahead of the periodic check, except for the last few. Returns how many it has spared.</summary>
    public static int ExpireReplayed(this ProducerStates states, long expiredMs, int sparedMax)
    {
        ProducerEntry[] expired = FindOld(states.Producers, expiredMs);
        states.Forget(expired.SkipLast(sparedMax), isEarly: false);
        return Math.Min(expired.Length, sparedMax);
    }

    /// <summary>The replayed producers with a timestamp before <paramref name="oldMs"/>, in the order of their last batches.</summary>
    public static ProducerEntry[] FindOld(IReadOnlyCollection<ProducerEntry> producers, long oldMs)
    {
        if (producers.Count <= NewestKept || !producers.Any(IsOld)) return [];

        // Whoever wrote after a recent producer is recent too, and whoever took turns with the last ones may still be writing.
        IEnumerable<ProducerEntry> writers = producers.Where(static entry => entry.HasBatches);
        long keptFromOffset = writers.OrderByDescending(static entry => entry.LastOffset).Take(NewestKept)
            .Concat(writers.Where(entry => !IsOld(entry)))
            .Select(entry => IsOld(entry) ? entry.EarliestKnownOffset : entry.LastOffset).DefaultIfEmpty().Min();
        return
        [
            .. producers.Where(entry => IsOld(entry) && entry.LastOffset < keptFromOffset && entry.TransactionFirstOffset < 0)
                .OrderBy(static entry => entry.LastOffset),
        ];

        bool IsOld(ProducerEntry entry) => entry.IsReplayed && entry.LastTimestampMs < oldMs;
    }
}
