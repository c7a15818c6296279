using System.Globalization;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Takes what sources measure, for one reader. All samples of a metric follow each other. A metric with more samples than allowed is
/// folded: one sample stands for all subjects that differ in their finest label only. If those are still too many, one stands for all.
/// </summary>
internal abstract class MetricsWriter(ObservationConfig config, MetricNaming naming)
{
    /// <summary>The value of a label that is folded.</summary>
    public const string All = "all";

    private static readonly Metric FoldedMetrics =
        Metric.Gauge("kafka_metrics_folded", "1 for a metric with too many series, which is then reported per topic.");

    // Dashboards look for exactly these texts.
    private static readonly string[] Quantiles = ["0.50", "0.75", "0.95", "0.98", "0.99", "0.999"];

    private readonly List<(string Name, string Value)> _labels = [];
    private readonly List<string> _folded = [];

    /// <summary>The percentiles that are reported for durations.</summary>
    public static ReadOnlySpan<double> Shares => [0.5, 0.75, 0.95, 0.98, 0.99, 0.999];

    /// <summary>What the operator wants to see.</summary>
    public ObservationConfig Config => config;

    public MetricNaming Naming => naming;

    /// <summary>Metrics that were folded.</summary>
    public IReadOnlyList<string> Folded => _folded;

    /// <summary>Whether the reader has a use for a metric; what is costly need not be measured otherwise.</summary>
    public virtual bool Wants(Metric metric) => true;

    /// <summary>Writes one sample. Values of labels may be any text.</summary>
    public void Add(Metric metric, double value, params ReadOnlySpan<(string Name, string Value)> labels) =>
        AddPart(metric, "", value, labels);

    /// <summary>Writes one sample of a summary or a histogram.</summary>
    public void AddPart(Metric metric, string part, double value, params ReadOnlySpan<(string Name, string Value)> labels)
    {
        if (Wants(metric)) Write(metric, part, labels, value);
    }

    /// <summary>Writes a sample for each of <see cref="Shares"/>.</summary>
    public void AddPercentiles(Metric metric, double[] values, params ReadOnlySpan<(string Name, string Value)> labels)
    {
        for (int index = 0; index < Quantiles.Length; index++)
        {
            Add(metric, Math.Round(values[index], 3), [.. labels, ("quantile", Quantiles[index])]);
        }
    }

    public void AddPercentiles(Metric metric, RecentDurations durations) =>
        AddPercentiles(metric, RecentDurations.Percentiles([durations], RecentDurations.CurrentSpan, Shares));

    /// <summary>Writes several metrics about the same subjects.</summary>
    public void Add<TSubject>(MetricRow<TSubject>[] rows, IReadOnlyList<TSubject> subjects)
        where TSubject : IMetricSubject<TSubject> => Add(rows, subjects, subjects.Count);

    /// <summary>The same for subjects that are too many to keep in a list: they are gone through once for each metric.</summary>
    public void Add<TSubject>(MetricRow<TSubject>[] rows, IEnumerable<TSubject> subjects, int count)
        where TSubject : IMetricSubject<TSubject>
    {
        bool isFolded = count > config.SeriesMax;

        // Two always remain: a total without labels must not be added to its own parts.
        bool isOneSeries = isFolded && CountFolded(subjects) > Math.Max(2, config.SeriesMax);
        foreach (MetricRow<TSubject> row in rows)
        {
            if (!Wants(row.Metric)) continue;
            if (isFolded) _folded.Add(row.Metric.Name);
            if (!isFolded || row.IsSummable) Add(row, subjects, isFolded, isOneSeries);
        }
    }

    /// <summary>Names the metrics that were folded; after all others.</summary>
    public void AddFolded()
    {
        foreach (string metric in _folded.Distinct()) Add(FoldedMetrics, 1, ("family", metric));
    }

    /// <summary>Adds a label of the subject being written.</summary>
    public void Label(string name, string value) => _labels.Add((name, value));

    /// <summary>Adds the topic and partition labels of the subject being written.</summary>
    public void LabelPartition(string topic, int partition, bool isFolded)
    {
        Label("topic", topic);
        Label("partition", isFolded ? All : partition.ToString(CultureInfo.InvariantCulture));
    }

    protected abstract void Write(Metric metric, string part, ReadOnlySpan<(string Name, string Value)> labels, double value);

    private static int CountFolded<TSubject>(IEnumerable<TSubject> subjects)
        where TSubject : IMetricSubject<TSubject>
    {
        int count = 0;
        TSubject? previous = default;
        foreach (TSubject subject in subjects)
        {
            if (count == 0 || !previous!.FoldsWith(subject)) count++;
            previous = subject;
        }

        return count;
    }

    private void Add<TSubject>(MetricRow<TSubject> row, IEnumerable<TSubject> subjects, bool isFolded, bool isOneSeries)
        where TSubject : IMetricSubject<TSubject>
    {
        double? sum = null;
        using IEnumerator<TSubject> next = subjects.GetEnumerator();
        for (bool hasNext = next.MoveNext(); hasNext;)
        {
            TSubject subject = next.Current;
            hasNext = next.MoveNext();
            if (row.Read(subject) is { } value) sum = sum.GetValueOrDefault() + value;
            if (sum is null || (isFolded && hasNext && (isOneSeries || subject.FoldsWith(next.Current)))) continue;

            _labels.Clear();
            subject.Label(this, isFolded);
            for (int at = 0; isOneSeries && at < _labels.Count; at++) _labels[at] = (_labels[at].Name, All);
            Write(row.Metric, "", CollectionsMarshal.AsSpan(_labels), sum.Value);
            sum = null;
        }
    }
}
