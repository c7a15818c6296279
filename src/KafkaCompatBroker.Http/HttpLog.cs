using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Http;

/// <summary>The log events of the HTTP server.</summary>
internal static partial class HttpLog
{
    [LoggerMessage(209, LogLevel.Error, "The page {Path} could not be made")]
    public static partial void PageFailed(ILogger logger, Exception cause, string path);
}
