using System.Diagnostics;

namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>
/// Durations of the last five to ten minutes: samples go to the current window, and reads include the previous one. Thread-safe.
/// </summary>
internal sealed class RecentDurations
{
    private const int SpanSeconds = 5 * 60;

    private volatile Spans _spans = new(-1, null, null);

    /// <summary>The number of the current time window.</summary>
    public static long CurrentSpan => Stopwatch.GetTimestamp() / Stopwatch.Frequency / SpanSeconds;

    /// <summary>The percentiles in milliseconds over a time window and the previous one.</summary>
    public static double[] Percentiles(IEnumerable<RecentDurations> together, long span, ReadOnlySpan<double> shares)
    {
        List<DurationHistogram> recent = [];
        foreach (Spans spans in together.Select(static durations => durations._spans))
        {
            if (spans.Newest is not null && spans.Number >= span - 1) recent.Add(spans.Newest);
            if (spans.Before is not null && spans.Number >= span) recent.Add(spans.Before);
        }

        return DurationHistogram.Percentiles(recent, shares);
    }

    /// <summary>Records a sampled duration with its weight.</summary>
    public void Add(long span, TimeSpan duration, int weight = 1)
    {
        // If two threads start a window at the same time, one of the samples may be lost.
        Spans spans = _spans;
        if (spans.Number < span) _spans = spans = new(span, new(), spans.Number == span - 1 ? spans.Newest : null);
        spans.Newest!.Add(duration.Ticks / TimeSpan.TicksPerMicrosecond, weight);
    }

    private sealed record Spans(long Number, DurationHistogram? Newest, DurationHistogram? Before);
}
