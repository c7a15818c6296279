using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// How old the last complete copies are. The ages come from the metadata, so they also grow when the command that copies has died. Only the
/// live broker with the lowest id reports them.
/// </summary>
internal sealed class MirrorMetrics(ClusterView cluster, TimeProvider time) : IMetricsSource
{
    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        MetadataImage image = cluster.Image;
        if (image.Brokers.Values.FirstOrDefault(static broker => !broker.IsFenced)?.Id != cluster.NodeId) return ValueTask.CompletedTask;

        long wallClockMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        Metric mirror = Metric.Gauge("kafka_mirror_age_seconds", "Time since a mirrored topic was last complete, or since its creation.");
        foreach ((TopicImage topic, MirrorNote note) in image.MirroredTopics())
        {
            if (note.IsStopped || note.Source.Kind != MirrorSourceKind.Cluster) continue;
            writer.Add(mirror, SecondsSince(note.CompleteAtMs >= 0 ? note.CompleteAtMs : note.CreatedAtMs), ("topic", topic.Name));
        }

        if (image.BackupCompleteAtMs() is >= 0 and var backupMs)
        {
            writer.Add(Metric.Gauge("kafka_backup_age_seconds", "Time since the last backup that was recorded."), SecondsSince(backupMs));
        }

        return ValueTask.CompletedTask;

        long SecondsSince(long timeMs) => Math.Max(0, wallClockMs - timeMs) / 1000;
    }
}
