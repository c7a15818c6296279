namespace KafkaCompatBroker.Metrics;

/// <summary>
/// A type of Apache Kafka's MBeans. It names its metrics the way exporters do: PartitionCount of kafka.server:type=ReplicaManager is
/// kafka_server_replicamanager_partitioncount.
/// </summary>
internal sealed class BeanType(string domain, string type)
{
    public static readonly BeanType Server = new("kafka.server", "KafkaServer");
    public static readonly BeanType Replicas = new("kafka.server", "ReplicaManager");
    public static readonly BeanType Controller = new("kafka.controller", "KafkaController");

    /// <summary>The type in names, where the usual rules spell it in a way of their own.</summary>
    public string? Spelling { get; init; }

    /// <summary>The same for Confluent's rules.</summary>
    public string? ConfluentSpelling { get; init; }

    /// <summary>An MBean with one value, or with percentiles.</summary>
    public Metric Gauge(string name, string help) =>
        Named(name, name.Replace("Percent", "_percent", StringComparison.Ordinal), MetricKind.Gauge, help);

    /// <summary>An MBean that counts; its name ends in PerSec.</summary>
    public Metric Meter(string name, string help) =>
        Named(name, name.Replace("PerSec", "_total", StringComparison.Ordinal), MetricKind.Counter, help) with { Attribute = "Count" };

    /// <summary>One of the many attributes of an MBean without a name.</summary>
    public Metric Attribute(string name, string help)
    {
        MetricKind kind = name.EndsWith("-total", StringComparison.Ordinal) ? MetricKind.Counter : MetricKind.Gauge;
        return Named(name, name, kind, help) with { Bean = $"{domain}:type={type}", Attribute = name };
    }

    private Metric Named(string name, string usualName, MetricKind kind, string help) => new(Join(Spelling, usualName), kind, help)
    {
        ConfluentName = Join(ConfluentSpelling, name),
        Bean = $"{domain}:type={type},name={name}",
    };

    private string Join(string? spelling, string name) =>
        $"{domain}_{spelling ?? type}_{name}".ToLowerInvariant().Replace('.', '_').Replace('-', '_');
}
