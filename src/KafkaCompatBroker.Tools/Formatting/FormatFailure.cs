namespace KafkaCompatBroker.Tools.Formatting;

/// <summary>A storage command failed; the message is one line for the operator.</summary>
public sealed class FormatFailure(string message) : Exception(message);
