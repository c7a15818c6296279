using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Http;

/// <summary>Every log event of the HTTP server.</summary>
internal static partial class HttpLog
{
    [LoggerMessage(209, LogLevel.Error, "The page {Path} could not be made")]
    public static partial void RequestFailed(ILogger logger, Exception exception, string path);
}
