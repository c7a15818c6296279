using System.Globalization;
using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>Collects record latencies and prints the lines that scripts parse from the output of performance tests.</summary>
/// <param name="output">Where they go.</param>
/// <param name="everyMs">A line for the recent ones every so many ms.</param>
internal sealed class Latencies(TextWriter output, long everyMs)
{
    private const double MegabyteBytes = 1024 * 1024;

    // How many records took each number of ms: memory does not grow with the records.
    private readonly Dictionary<int, long> _counts = [];
    private long? _start;
    private long _count;
    private long _bytes;
    private double _sumMs;
    private Window _recent = new(TimeProvider.System.GetTimestamp());

    public long Count => _count;

    public void Add(long start, long end, int bytes)
    {
        double ms = TimeProvider.System.GetElapsedTime(start, end).TotalMilliseconds;
        CollectionsMarshal.GetValueRefOrAddDefault(_counts, (int)ms, out _)++;
        _start ??= start;
        _count++;
        _bytes += bytes;
        _sumMs += ms;
        _recent =
            _recent with
            {
                Count = _recent.Count + 1,
                Bytes = _recent.Bytes + bytes,
                SumMs = _recent.SumMs + ms,
                MaxMs = Math.Max(_recent.MaxMs, ms)
            };
        double seconds = TimeProvider.System.GetElapsedTime(_recent.Start, end).TotalSeconds;
        if (seconds * 1000 < everyMs) return;
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{_recent.Count} records sent, {_recent.Count / seconds:F1} records/sec ({_recent.Bytes / seconds / MegabyteBytes:F2} "
                + $"MB/sec), {_recent.SumMs / _recent.Count:F1} ms avg latency, {_recent.MaxMs:F1} ms max latency."));
        output.Flush();
        _recent = new Window(end);
    }

    public void PrintTotal(string kind)
    {
        double seconds = TimeProvider.System.GetElapsedTime(_start ?? _recent.Start).TotalSeconds;
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{_count}{kind} records sent, {_count / seconds:F6} records/sec ({_bytes / seconds / MegabyteBytes:F2} "
                + $"MB/sec), {_sumMs / _count:F2} ms avg latency, {(double)At(1):F2} ms max latency, ")
            + $"{At(0.5)} ms 50th, {At(0.95)} ms 95th, {At(0.99)} ms 99th, {At(0.999)} ms 99.9th.");
    }

    private int At(double share)
    {
        long before = Math.Min(_count - 1, (long)(share * _count));
        foreach (int ms in _counts.Keys.Order())
        {
            before -= _counts[ms];
            if (before < 0) return ms;
        }

        return 0;
    }

    private readonly record struct Window(long Start)
    {
        public long Count { get; init; }

        public long Bytes { get; init; }

        public double SumMs { get; init; }

        public double MaxMs { get; init; }
    }
}
