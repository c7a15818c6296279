namespace KafkaCompatBroker.Broker.Serving;

/// <summary>
/// Thrown by a handler to close the connection without a response, as Kafka does (a failed produce with acks=0, an unusable request).
/// </summary>
public sealed class CloseConnectionException(string reason) : Exception(reason);
