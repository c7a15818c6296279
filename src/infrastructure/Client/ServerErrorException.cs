using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client;

/// <summary>A server refused a request, or a part of it.</summary>
public sealed class ServerErrorException(ErrorCode code, string? message = null)
    : Exception(string.IsNullOrEmpty(message) || message == code.Message() ? code.Text() : message)
{
    public ErrorCode Code { get; } = code;

    /// <summary>The exception class that Apache Kafka's client throws for this error.</summary>
    public string ClassName { get; init; } = KafkaErrors.ExceptionName(code);

    /// <summary>The class name and message, as Apache Kafka's tools print an exception.</summary>
    public string WithName => $"{ClassName}: {Message}";
}
