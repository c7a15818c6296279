using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Metrics;

/// <summary>The log directories of a node: which have failed, and how much room the others have.</summary>
internal sealed class DirectoryMetrics(LogStore logs) : IMetricsSource
{
    private static readonly BeanType Logs = new("kafka.log", "LogManager");

    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        writer.Add(
            Logs.Gauge("OfflineLogDirectoryCount", "Log directories that failed."),
            logs.Directories.Count(static directory => directory.IsOffline));
        Metric offline = Logs.Gauge("LogDirectoryOffline", "1 for a log directory that failed.");
        foreach (LogDirectory directory in logs.Directories)
        {
            writer.Add(offline, directory.IsOffline ? 1 : 0, ("logDirectory", directory.Path));
        }

        Metric stalled = Metric.Gauge("kafka_log_directory_stalled", "1 while a log directory completes no writes.");
        foreach (LogDirectory directory in logs.Directories)
        {
            writer.Add(stalled, directory.Disk.IsStalled ? 1 : 0, ("logDirectory", directory.Path));
        }

        Metric kept = Metric.Gauge("kafka_log_directory_kept_bytes", "Bytes of stray logs that are retained before deletion.");
        foreach (LogDirectory directory in logs.Directories)
        {
            writer.Add(kept, directory.Kept.Bytes, ("logDirectory", directory.Path));
        }

        Metric deleted = Metric.Gauge("kafka_log_directory_deleted_bytes", "Bytes of deleted topics that are retained for recovery.");
        foreach (LogDirectory directory in logs.Directories)
        {
            writer.Add(deleted, directory.Kept.DeletedBytes, ("logDirectory", directory.Path));
        }

        Add(writer, Metric.Gauge("kafka_log_directory_size_bytes", "Size of a log directory's disk."), static disk => disk.TotalBytes);
        Add(writer, Metric.Gauge("kafka_log_directory_usable_bytes", "Free space of a disk."), static disk => disk.FreeBytes);
        AddReserves(
            writer, Metric.Gauge("kafka_log_directory_reserve_bytes", "Free space that producers may not take."),
            static reserve => reserve.Bytes);
        AddReserves(
            writer, Metric.Gauge("kafka_log_directory_full", "1 while records are refused to keep the reserve of free space."),
            static reserve => reserve.IsReached ? 1 : 0);
        AddReserves(
            writer,
            Metric.Gauge("kafka_log_directory_until_full_seconds", "Time until the disk is full, at the last hour's rate of growth."),
            static reserve => (long?)reserve.TimeLeft?.TotalSeconds);
        return ValueTask.CompletedTask;
    }

    private void AddReserves(MetricsWriter writer, Metric metric, Func<DiskReserve, long?> read)
    {
        foreach (LogDirectory directory in logs.Directories.Where(static directory => !directory.IsOffline))
        {
            if (read(directory.Reserve) is { } value) writer.Add(metric, value, ("logDirectory", directory.Path));
        }
    }

    private void Add(MetricsWriter writer, Metric metric, Func<DiskSpace, long> read)
    {
        foreach (LogDirectory directory in logs.Directories.Where(static directory => !directory.IsOffline && !directory.Disk.IsStalled))
        {
            if (directory.Reserve.Space() is { } space) writer.Add(metric, read(space), ("logDirectory", directory.Path));
        }
    }
}
