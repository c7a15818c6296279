using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client;

/// <summary>A server refused a request, or a part of it.</summary>
public sealed class ServerErrorException(ErrorCode code, string? message = null)
    : Exception(string.IsNullOrEmpty(message) || message == code.Message() ? code.Text() : message)
{
    public ErrorCode Code { get; } = code;

    /// <summary>What Apache Kafka's client throws for it.</summary>
    public string ClassName { get; init; } = KafkaErrors.ExceptionName(code);

    /// <summary>As Apache Kafka's tools print an exception: its class and what it says.</summary>
    public string WithName => $"{ClassName}: {Message}";
}
