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

    private readonly ConcurrentDictionary<int, EventBucket> _buckets = new();

    /// <summary>Whether a line may be written.</summary>
    /// <param name="eventId">The line's event id.</param>
    /// <param name="leftOut">How many lines of the event were suppressed since the last one written.</param>
    public bool TryTake(int eventId, out long leftOut)
    {
        EventBucket bucket = _buckets.GetOrAdd(eventId, static (_, now) => new EventBucket { FilledTicks = now }, time.GetTimestamp());
        lock (bucket)
        {
            double earned = time.GetElapsedTime(bucket.FilledTicks).TotalSeconds * LinesPerSecond;
            if (earned >= 1)
            {
                bucket.Spent = Math.Max(0, bucket.Spent - (long)Math.Min(earned, LinesMax));
                bucket.FilledTicks = time.GetTimestamp();
            }

            bool mayWrite = bucket.Spent < LinesMax;
            leftOut = mayWrite ? bucket.LeftOut : 0;
            bucket.Spent += mayWrite ? 1 : 0;
            bucket.LeftOut = mayWrite ? 0 : bucket.LeftOut + 1;
            return mayWrite;
        }
    }

    private sealed class EventBucket
    {
        public long FilledTicks { get; set; }

        public long Spent { get; set; }

        public long LeftOut { get; set; }
    }
}
