using System.Security.Authentication;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Copying;

/// <summary>The exceptions of requests and of stores.</summary>
public static class CallFailures
{
    /// <summary>Whether the user, a file or a server caused the exception, rather than a bug in this program.</summary>
    public static bool Covers(Exception problem) => problem is CommandFailure or ServerErrorException or TimeoutException or IOException
        or UnauthorizedAccessException or FormatException or RecordFormatException or WireFormatException or AuthenticationException;
}
