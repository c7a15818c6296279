namespace KafkaCompatBroker.Broker.Serving;

/// <summary>A command must be written atomically but has more records than one batch holds. Clients get POLICY_VIOLATION.</summary>
public sealed class CommandTooLargeException(string message) : Exception(message);
