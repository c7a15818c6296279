namespace KafkaCompatBroker.Metrics;

/// <summary>A part of the node that has metrics. It is read on demand, by one thread at a time.</summary>
internal interface IMetricsSource
{
    /// <summary>Whether it belongs to the broker of a node (true), to its controller (false), or to the process of both (null).</summary>
    bool? IsOfBroker { get; }

    ValueTask WriteAsync(MetricsWriter writer);
}
