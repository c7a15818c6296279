using System.Security.Authentication;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tools.Formatting;

namespace KafkaCompatBroker.Tools;

/// <summary>A command has failed; the message is for the user.</summary>
internal sealed class ToolFailure(string message) : Exception(message)
{
    /// <summary>Whether tools that begin such lines with "Error:" leave that out.</summary>
    public bool IsPlain { get; init; }

    /// <summary>The cause, for a log line, where the message must keep the text that scripts expect.</summary>
    public string? Detail { get; init; }

    /// <summary>The error with which a broker has refused a request, if that is the cause.</summary>
    public ErrorCode Code { get; init; }

    /// <summary>Whether the user, a file or the cluster caused the exception, rather than a bug in this program.</summary>
    public static bool Covers(Exception problem) => problem is ToolFailure or ServerErrorException or TimeoutException or IOException
        or UnauthorizedAccessException or FormatException or FormatFailure or BrokerConfigException or RecordFormatException
        or WireFormatException or AuthenticationException;
}
