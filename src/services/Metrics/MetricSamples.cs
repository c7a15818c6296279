using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Metrics;

/// <summary>The value of one series at one moment.</summary>
internal sealed record MetricSample(Metric Metric, (string Name, string Value)[] Labels, double Value)
{
    /// <summary>The value of a label; empty when there is none of that name.</summary>
    public string this[string label] => Array.Find(Labels, pair => pair.Name == label).Value ?? "";
}

/// <summary>Keeps the samples of some metrics, for readers that put them in an order of their own.</summary>
internal sealed class MetricSamples(ObservationConfig config, Func<Metric, bool> wants) : MetricsWriter(config, MetricNaming.Beans)
{
    public List<MetricSample> Samples { get; } = [];

    public override bool Wants(Metric metric) => wants(metric);

    protected override void Write(Metric metric, string part, ReadOnlySpan<(string Name, string Value)> labels, double value) =>
        Samples.Add(new(metric, [.. labels], value));
}
