using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Copying;
using KafkaCompatBroker.Formatting;

namespace KafkaCompatBroker.Tools;

/// <summary>A command has failed; the message is for the user.</summary>
internal sealed class ToolFailure(string message) : Exception(message)
{
    /// <summary>Whether tools that begin such lines with "Error:" leave that out.</summary>
    public bool IsPlain { get; init; }

    /// <summary>The cause, for a log line, where the message must keep the text that scripts expect.</summary>
    public string? Detail { get; init; }

    /// <summary>Whether a service that was needed has failed, so that the input itself may be fine.</summary>
    public bool IsOutage { get; init; }

    /// <summary>Whether the user, a file or the cluster caused the exception, rather than a bug in this program.</summary>
    public static bool Covers(Exception problem) =>
        problem is ToolFailure or FormatFailure or BrokerConfigException || CallFailures.Covers(problem);
}
