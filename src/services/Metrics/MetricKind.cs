namespace KafkaCompatBroker.Metrics;

/// <summary>What a reader may do with a series.</summary>
internal enum MetricKind
{
    Gauge,

    /// <summary>Only grows, until the node starts again.</summary>
    Counter,

    /// <summary>Has the parts _sum and _count.</summary>
    Summary,

    /// <summary>Has the parts _bucket, _sum and _count.</summary>
    Histogram,
}
