using System.Globalization;
using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Broker.Observability;

/// <summary>
/// Takes what sources measure, for one reader. All samples of a metric follow each other. A metric with more samples than allowed is
/// folded: one sample stands for all subjects that differ in their finest label only.
/// </summary>
internal abstract class MetricsWriter(ObservationConfig config, MetricNaming naming)
{
    /// <summary>The value of a label that is folded.</summary>
    public const string All = "all";

    // Dashboards look for exactly these texts.
    private static readonly string[] Quantiles = ["0.50", "0.75", "0.95", "0.98", "0.99", "0.999"];

    private readonly List<(string Name, string Value)> _labels = [];
    private readonly List<string> _folded = [];

    /// <summary>The percentiles that are told of durations.</summary>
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
        if (Wants(metric))
            Write(metric, part, labels, value);
    }

    /// <summary>Writes a sample for each of <see cref="Shares"/>.</summary>
    public void AddPercentiles(Metric metric, double[] values, params ReadOnlySpan<(string Name, string Value)> labels)
    {
        for (int index = 0; index < Quantiles.Length; index++)
            Add(metric, Math.Round(values[index], 3), [.. labels, ("quantile", Quantiles[index])]);
    }

    /// <summary>Writes several metrics about the same subjects.</summary>
    public void Add<TSubject>(MetricRow<TSubject>[] rows, IReadOnlyList<TSubject> subjects)
        where TSubject : IMetricSubject<TSubject>
    {
        bool isFolded = subjects.Count > config.SeriesMax;
        foreach (MetricRow<TSubject> row in rows)
        {
            if (!Wants(row.Metric))
                continue;
            if (isFolded)
                _folded.Add(row.Metric.Name);
            if (!isFolded || row.IsSummable)
                Add(row, subjects, isFolded);
        }
    }

    /// <summary>A subject says one of its labels.</summary>
    public void Label(string name, string value) => _labels.Add((name, value));

    /// <summary>A subject says which partition it is about.</summary>
    public void LabelPartition(string topic, int partition, bool isFolded)
    {
        Label("topic", topic);
        Label("partition", isFolded ? All : partition.ToString(CultureInfo.InvariantCulture));
    }

    protected abstract void Write(Metric metric, string part, ReadOnlySpan<(string Name, string Value)> labels, double value);

    private void Add<TSubject>(MetricRow<TSubject> row, IReadOnlyList<TSubject> subjects, bool isFolded)
        where TSubject : IMetricSubject<TSubject>
    {
        double? sum = null;
        for (int index = 0; index < subjects.Count; index++)
        {
            TSubject subject = subjects[index];
            if (row.Read(subject) is { } value)
                sum = sum.GetValueOrDefault() + value;
            if (sum is null || (isFolded && index + 1 < subjects.Count && subject.FoldsWith(subjects[index + 1])))
                continue;

            _labels.Clear();
            subject.Label(this, isFolded);
            Write(row.Metric, "", CollectionsMarshal.AsSpan(_labels), sum.Value);
            sum = null;
        }
    }
}
