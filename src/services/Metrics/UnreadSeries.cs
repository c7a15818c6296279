using KafkaCompatBroker.Broker.Coordinators.Groups;
using static KafkaCompatBroker.Metrics.Metric;

namespace KafkaCompatBroker.Metrics;

/// <summary>Our own series for consumer lag, which are what the console and the doctor show.</summary>
internal static class UnreadSeries
{
    private static readonly MetricRow<Watched> Records = new(
        Gauge("kafka_consumer_lag_records", "Offsets from the first record that a group has left to read to the end; needs no commit."),
        static series => series.Lag.Left?.Count);

    private static readonly MetricRow<Watched> Ages = new(
        Gauge(
            "kafka_consumer_lag_millis",
            "Age of the oldest record that a group has left to read; 0 when there is none. "
            + "Without a commit, only records written after the assignment count."),
        static series => series.Lag.AgeMs);

    public static bool AreWanted(MetricsWriter writer) => writer.Wants(Records.Metric) || writer.Wants(Ages.Metric);

    /// <param name="measured">Positions of one group and topic follow each other.</param>
    public static void Write(MetricsWriter writer, IEnumerable<PartitionLag> measured)
    {
        IEnumerable<Watched> all = measured.Select(static lag => new Watched(lag));
        int count = all.Count(), most = writer.Config.SeriesMax;
        writer.Add([Records], all, count);
        if (count <= most)
        {
            writer.Add([Ages], all, count);
            return;
        }

        // Ages cannot be added up, so the oldest of each topic stands for it.
        List<Watched> oldest = [];
        foreach (Watched series in all)
        {
            if (oldest.Count == 0 || !oldest[^1].FoldsWith(series)) oldest.Add(series);
            else if (series.Rank.CompareTo(oldest[^1].Rank) > 0) oldest[^1] = series;
        }

        writer.Add([Ages], oldest.Count <= most ? oldest : [.. oldest.OrderByDescending(static series => series.Rank).Take(most)]);
    }

    private readonly record struct Watched(PartitionLag Lag) : IMetricSubject<Watched>
    {
        public (long AgeMs, long Records) Rank => (Lag.AgeMs ?? -1, Lag.Left?.Count ?? -1);

        public void Label(MetricsWriter writer, bool isFolded)
        {
            writer.Label("consumergroup", Lag.Group.GroupId);
            writer.LabelPartition(Lag.Partition.Topic, Lag.Partition.Partition, isFolded);
        }

        public bool FoldsWith(Watched other) =>
            other.Lag.Group.GroupId == Lag.Group.GroupId && other.Lag.Partition.Topic == Lag.Partition.Topic;
    }
}
