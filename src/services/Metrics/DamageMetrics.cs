using System.Globalization;
using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Scrubbing;

namespace KafkaCompatBroker.Metrics;

/// <summary>The progress of the scrub, and the offsets that are damaged, repaired or lost on this broker.</summary>
internal sealed class DamageMetrics(LogStore logs, LogScrubs scrubs, ReplicaRepairs repairs) : IMetricsSource
{
    // A failing disk may damage thousands of ranges; the totals still count them all.
    private const int RangesNamedMax = 100;

    public bool? IsOfBroker => true;

    public List<DamagedOffsets> FindDamage() => DamagedOffsets.In(logs);

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        WriteScrubs(
            writer, Metric.Counter("kafka_log_scrub_bytes_total", "Bytes that the scrub has checked."), static scrub => scrub.BytesRead);
        WriteScrubs(
            writer, Metric.Gauge("kafka_log_scrub_completed_timestamp_seconds", "When the latest pass of the scrub ended; 0 if not known."),
            static scrub => scrub.CompletedMs / 1000);
        writer.Add(Metric.Counter("kafka_log_repairs_total", "Damaged ranges that were replaced by a good copy."), repairs.RepairedCount);

        List<DamagedOffsets> all = FindDamage();
        writer.Add(Metric.Gauge("kafka_log_damaged_offsets", "Offsets that wait for a repair."), Count(all, isLost: false));
        writer.Add(Metric.Gauge("kafka_log_lost_offsets", "Damaged offsets of which no good copy was found."), Count(all, isLost: true));
        Metric named = Metric.Gauge("kafka_log_damaged_range_offsets", "Offsets of one range that is damaged or lost.");
        foreach (DamagedOffsets range in all.Where(range => writer.Config.Topics.Admits(range.Partition.Topic)).Take(RangesNamedMax))
        {
            writer.Add(
                named, range.LastOffset - range.FirstOffset + 1, ("topic", range.Partition.Topic),
                ("partition", Text(range.Partition.Partition)), ("first_offset", Text(range.FirstOffset)),
                ("last_offset", Text(range.LastOffset)), ("state", range.IsLost ? "lost" : "damaged"));
        }

        return ValueTask.CompletedTask;
    }

    private static long Count(List<DamagedOffsets> all, bool isLost)
        => all.Where(range => range.IsLost == isLost).Sum(static range => range.LastOffset - range.FirstOffset + 1);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private void WriteScrubs(MetricsWriter writer, Metric metric, Func<DirectoryScrub, long> read)
    {
        foreach (DirectoryScrub scrub in scrubs.Directories) writer.Add(metric, read(scrub), ("logDirectory", scrub.Directory));
    }
}
