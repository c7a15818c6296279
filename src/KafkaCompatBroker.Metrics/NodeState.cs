namespace KafkaCompatBroker.Metrics;

/// <summary>Where a node stands between its start and its end; the numbers are those of Apache Kafka's BrokerState.</summary>
internal enum NodeState
{
    NotRunning = 0,
    Starting = 1,
    Recovery = 2,
    Running = 3,
    PendingShutdown = 6,
    ShuttingDown = 7,
}
