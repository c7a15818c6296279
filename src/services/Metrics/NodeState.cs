namespace KafkaCompatBroker.Metrics;

/// <summary>The state of a node; the numbers are those of Apache Kafka's BrokerState.</summary>
internal enum NodeState
{
    NotRunning = 0,
    Starting = 1,
    Recovery = 2,
    Running = 3,
    PendingShutdown = 6,
    ShuttingDown = 7,
}
