using System.Diagnostics;

namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>Durations of the last five to ten minutes: the newest span of time fills, the one before is read with it. Any thread.</summary>
internal sealed class RecentDurations
{
    private const int SpanSeconds = 5 * 60;

    private volatile Spans _spans = new(-1, null, null);

    /// <summary>Counts the spans of time that durations are kept for.</summary>
    public static long CurrentSpan => Stopwatch.GetTimestamp() / Stopwatch.Frequency / SpanSeconds;

    /// <summary>Durations in milliseconds below which shares of all were, in a span of time and the one before.</summary>
    public static double[] Percentiles(IEnumerable<RecentDurations> together, long span, ReadOnlySpan<double> shares)
    {
        List<DurationHistogram> recent = [];
        foreach (Spans spans in together.Select(static one => one._spans))
        {
            if (spans.Newest is not null && spans.Number >= span - 1)
                recent.Add(spans.Newest);
            if (spans.Before is not null && spans.Number >= span)
                recent.Add(spans.Before);
        }

        return DurationHistogram.Percentiles(recent, shares);
    }

    /// <summary>Adds a duration as often as it stands for others.</summary>
    public void Add(long span, TimeSpan duration, int weight = 1)
    {
        // Of two threads that begin a span at once one may lose its duration.
        Spans spans = _spans;
        if (spans.Number < span)
            _spans = spans = new(span, new(), spans.Number == span - 1 ? spans.Newest : null);
        spans.Newest!.Add(duration.Ticks / TimeSpan.TicksPerMicrosecond, weight);
    }

    private sealed record Spans(long Number, DurationHistogram? Newest, DurationHistogram? Before);
}
