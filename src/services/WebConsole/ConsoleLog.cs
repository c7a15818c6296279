using System.Net;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.WebConsole;

/// <summary>The log events of the console.</summary>
internal static partial class ConsoleLog
{
    [LoggerMessage(6, LogLevel.Warning, "{Reason}")]
    public static partial void ProtectionRefused(ILogger logger, string reason);

    [LoggerMessage(651, LogLevel.Information, "{Principal} logged in to the console from {Host}")]
    public static partial void ConsoleLogIn(ILogger logger, string principal, IPAddress host);

    [LoggerMessage(652, LogLevel.Warning, "Failed authentication with /{Host} {Place}: {Cause}")]
    public static partial void AuthenticationFailed(ILogger logger, IPAddress host, string place, string cause);

    [LoggerMessage(653, LogLevel.Information, "{Principal} from {Host} made a change in the console: {Call} {Subject}")]
    public static partial void ChangedByConsole(ILogger logger, string principal, IPAddress host, string call, string subject);

    [LoggerMessage(654, LogLevel.Warning, "The console could not refresh the token of {Principal}, and retries until it expires: {Cause}")]
    public static partial void RefreshFailed(ILogger logger, string principal, string cause);

    [LoggerMessage(655, LogLevel.Information, "The console session of {Principal} has ended: {Cause}")]
    public static partial void SignOnEnded(ILogger logger, string principal, string cause);

    [LoggerMessage(656, LogLevel.Warning, "{Principal} has logged out of the console, but the refresh token was not revoked: {Cause}")]
    public static partial void RevocationFailed(ILogger logger, string principal, string cause);
}
