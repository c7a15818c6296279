namespace KafkaCompatBroker.Metrics;

/// <summary>What a series is about: gives its labels.</summary>
internal interface IMetricSubject<TSelf>
    where TSelf : IMetricSubject<TSelf>
{
    /// <summary>Writes the labels.</summary>
    /// <param name="isFolded">Whether the most specific label has the value "all".</param>
    void Label(MetricsWriter writer, bool isFolded);

    /// <summary>Whether both have the same labels when they are folded; subjects that do follow each other.</summary>
    bool FoldsWith(TSelf other);
}
