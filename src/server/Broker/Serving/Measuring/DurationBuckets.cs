namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>
/// A coarse histogram of all durations since startup. Unlike percentiles, its buckets can be summed across nodes. Thread-safe.
/// </summary>
internal sealed class DurationBuckets
{
    private readonly long[] _counts = new long[BoundsSeconds.Length];
    private long _sumMicroseconds;

    /// <summary>The upper bound of each bucket.</summary>
    public static ReadOnlySpan<double> BoundsSeconds =>
        [0.0001, 0.00025, 0.001, 0.0025, 0.01, 0.025, 0.1, 0.25, 1, 2.5, 10, double.PositiveInfinity];

    public double SumSeconds => Interlocked.Read(ref _sumMicroseconds) / 1e6;

    public long this[int bucket] => Interlocked.Read(ref _counts[bucket]);

    public void Add(TimeSpan duration, int weight)
    {
        int bucket = 0;
        while (duration.TotalSeconds > BoundsSeconds[bucket]) bucket++;
        Interlocked.Add(ref _counts[bucket], weight);
        Interlocked.Add(ref _sumMicroseconds, (long)(duration.TotalMicroseconds * weight));
    }
}
