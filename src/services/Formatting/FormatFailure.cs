using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Formatting;

/// <summary>A storage command failed; the message is one line for the operator.</summary>
public sealed class FormatFailure(string message) : Exception(message)
{
    /// <summary>Whether the arguments, the properties or a disk caused an exception, rather than a bug.</summary>
    public static bool IsExpected(Exception cause) =>
        cause is FormatFailure or BrokerConfigException or IOException or UnauthorizedAccessException or FormatException;
}
