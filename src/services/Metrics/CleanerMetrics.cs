using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Metrics;

/// <summary>Whether compaction keeps up, under the names of Apache Kafka's LogCleanerManager.</summary>
internal sealed class CleanerMetrics(LogStore logs) : IMetricsSource
{
    private static readonly BeanType Cleaner = new("kafka.log", "LogCleanerManager");

    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        (double dirtyRatioMax, long ageMs) = logs.CleanerSearch;
        writer.Add(
            Cleaner.Gauge("max-dirty-percent", "Uncompacted share of the dirtiest log when the cleaner last looked for work."),
            (int)(100 * dirtyRatioMax));
        writer.Add(Cleaner.Gauge("time-since-last-run-ms", "Time since the cleaner last looked for work."), ageMs);
        Metric uncleanable = Cleaner.Gauge("uncleanable-partitions-count", "Logs that cannot be parsed, and so are not compacted.");
        string[] places = [.. logs.Logs.Where(static log => log.IsUncleanable).Select(static log => log.LogDirectory)];
        foreach (LogDirectory directory in logs.Directories)
        {
            writer.Add(uncleanable, places.Count(place => place == directory.Path), ("logDirectory", directory.Path));
        }

        return ValueTask.CompletedTask;
    }
}
