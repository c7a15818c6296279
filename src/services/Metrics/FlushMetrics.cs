using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Metrics;

/// <summary>How often logs are flushed to their disks and how long that takes, under the name of Apache Kafka's LogFlushStats.</summary>
internal sealed class FlushMetrics : IMetricsSource
{
    private readonly RecentDurations _durations = new();
    private long _count;

    public FlushMetrics(LogStore logs) => logs.WatchFlushes(Add);

    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        Metric times = new BeanType("kafka.log", "LogFlushStats").Gauge("LogFlushRateAndTimeMs", "Milliseconds per log flush (fsync).");
        writer.AddPercentiles(times, _durations);
        writer.Add(times.CountOf("Log flushes, including those of the metadata log."), Interlocked.Read(ref _count));
        return ValueTask.CompletedTask;
    }

    private void Add(TimeSpan duration)
    {
        _durations.Add(RecentDurations.CurrentSpan, duration);
        Interlocked.Increment(ref _count);
    }
}
