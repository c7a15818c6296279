using System.Collections.Concurrent;

namespace KafkaCompatBroker.Broker.Logging;

/// <summary>
/// A token bucket per log event: it allows a burst of thousands of lines, as when many partitions change, but only a few per second after
/// that. A repeating fault therefore cannot fill the log or the disk. Thread-safe.
/// </summary>
internal sealed class EventBudget(TimeProvider time)
{
    private const int LinesMax = 10_000;
    private const int LinesPerSecond = 10;

    private readonly ConcurrentDictionary<int, Purse> _purses = new();

    /// <summary>Whether a line may be written.</summary>
    /// <param name="eventId">The line's event id.</param>
    /// <param name="leftOut">How many lines of the event were suppressed since the last one written.</param>
    public bool TryTake(int eventId, out long leftOut)
    {
        Purse purse = _purses.GetOrAdd(eventId, static (_, now) => new Purse { FilledTicks = now }, time.GetTimestamp());
        lock (purse)
        {
            double earned = time.GetElapsedTime(purse.FilledTicks).TotalSeconds * LinesPerSecond;
            if (earned >= 1)
            {
                purse.Spent = Math.Max(0, purse.Spent - (long)Math.Min(earned, LinesMax));
                purse.FilledTicks = time.GetTimestamp();
            }

            bool mayWrite = purse.Spent < LinesMax;
            leftOut = mayWrite ? purse.LeftOut : 0;
            purse.Spent += mayWrite ? 1 : 0;
            purse.LeftOut = mayWrite ? 0 : purse.LeftOut + 1;
            return mayWrite;
        }
    }

    private sealed class Purse
    {
        public long FilledTicks { get; set; }

        public long Spent { get; set; }

        public long LeftOut { get; set; }
    }
}
