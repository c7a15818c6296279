namespace KafkaCompatBroker.Metrics;

/// <summary>A metric of which there is a series for each subject, such as a partition or a topic.</summary>
/// <param name="Metric">What is measured.</param>
/// <param name="Read">Its value; null when this node has none.</param>
internal sealed record MetricRow<TSubject>(Metric Metric, Func<TSubject, double?> Read)
{
    /// <summary>Whether values of several subjects may be added up; one that may not is left out when there are too many.</summary>
    public bool IsSummable { get; init; } = true;
}
