namespace KafkaCompatBroker.Metrics;

/// <summary>The naming convention that a reader requests.</summary>
internal enum MetricNaming
{
    /// <summary>The examples of the JMX exporter, Strimzi, kafka_exporter.</summary>
    Usual,

    /// <summary>Confluent's rules for the JMX exporter.</summary>
    Confluent,

    /// <summary>Apache Kafka's MBeans themselves.</summary>
    Beans,
}
