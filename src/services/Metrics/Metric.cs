namespace KafkaCompatBroker.Metrics;

/// <summary>One thing that is measured, with the names under which readers ask for it.</summary>
/// <param name="Name">As the usual rules of the JMX exporter call it.</param>
/// <param name="Kind">What may be done with its values.</param>
/// <param name="Help">What it measures, in one line.</param>
internal sealed record Metric(string Name, MetricKind Kind, string Help)
{
    /// <summary>As Confluent's rules call it.</summary>
    public string ConfluentName { get; init; } = Name;

    /// <summary>Apache Kafka's MBean, without the keys that labels add; null where it has none.</summary>
    public string? Bean { get; init; }

    /// <summary>The attribute of that MBean.</summary>
    public string Attribute { get; init; } = "Value";

    public static Metric Gauge(string name, string help) => new(name, MetricKind.Gauge, help);

    public static Metric Counter(string name, string help) => new(name, MetricKind.Counter, help);

    /// <summary>The count that goes with these percentiles.</summary>
    public Metric CountOf(string help) => Counter($"{Name}_count", help) with { Bean = Bean, Attribute = "Count" };
}
