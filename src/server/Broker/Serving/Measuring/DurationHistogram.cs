using System.Numerics;

namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>A histogram with four buckets per power of two, so a percentile is off by at most an eighth. Any thread may add.</summary>
internal sealed class DurationHistogram
{
    private const int BucketsPerDoublingLog2 = 2;
    private const int BucketsPerDoubling = 1 << BucketsPerDoublingLog2;
    private const int DoublingsMax = 32;
    private const int BucketCount = DoublingsMax * BucketsPerDoubling;

    private readonly int[] _counts = new int[BucketCount];

    /// <summary>Records a sampled duration with its weight.</summary>
    public void Add(long microseconds, int weight) => Interlocked.Add(ref _counts[BucketOf(microseconds)], weight);

    /// <summary>The percentiles in milliseconds; zeros if there are no samples.</summary>
    /// <param name="histograms">The histograms to merge.</param>
    /// <param name="shares">The quantiles, ascending from 0 to 1.</param>
    public static double[] Percentiles(IReadOnlyList<DurationHistogram> histograms, ReadOnlySpan<double> shares)
    {
        Span<long> counts = stackalloc long[BucketCount];
        foreach (DurationHistogram histogram in histograms)
        {
            for (int bucket = 0; bucket < BucketCount; bucket++) counts[bucket] += Volatile.Read(ref histogram._counts[bucket]);
        }

        long all = 0;
        foreach (long count in counts) all += count;
        double[] found = new double[shares.Length];
        long below = 0;
        int next = 0;
        for (int bucket = 0; bucket < BucketCount && all > 0; bucket++)
        {
            while (next < shares.Length && below + counts[bucket] >= shares[next] * all && counts[bucket] > 0)
            {
                double part = ((shares[next] * all) - below) / counts[bucket];
                double from = LowestOf(bucket);
                found[next++] = (from + (Math.Max(0, part) * (LowestOf(bucket + 1) - from))) / 1000;
            }

            below += counts[bucket];
        }

        return found;
    }

    private static int BucketOf(long microseconds)
    {
        if (microseconds < BucketsPerDoubling) return (int)Math.Max(0, microseconds);
        int doublings = BitOperations.Log2((ulong)microseconds) - BucketsPerDoublingLog2;
        int bucket = ((doublings + 1) * BucketsPerDoubling) + ((int)(microseconds >> doublings) & (BucketsPerDoubling - 1));
        return Math.Min(bucket, BucketCount - 1);
    }

    private static double LowestOf(int bucket)
    {
        if (bucket < BucketsPerDoubling) return bucket;
        int doublings = (bucket / BucketsPerDoubling) - 1;
        return (double)(BucketsPerDoubling + (bucket % BucketsPerDoubling)) * (1L << doublings);
    }
}
