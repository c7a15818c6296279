namespace KafkaCompatBroker.Configuration;

/// <summary>The node cannot start for a reason that the operator can fix. The message is one line for the operator.</summary>
public sealed class BrokerStartException(string message, Exception? cause = null) : Exception(message, cause);
