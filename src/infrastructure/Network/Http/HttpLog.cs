using System.Net;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Http;

/// <summary>Every log event of the HTTP server.</summary>
internal static partial class HttpLog
{
    [LoggerMessage(209, LogLevel.Error, "The page {Path} could not be made")]
    public static partial void RequestFailed(ILogger logger, Exception exception, string path);

    [LoggerMessage(222, LogLevel.Warning, "A request from {Client} is refused: its bearer token may have at most {BytesMax} bytes")]
    public static partial void TokenTooLong(ILogger logger, EndPoint client, int bytesMax);
}
