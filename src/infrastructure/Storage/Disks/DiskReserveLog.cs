using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>What <see cref="DiskReserve"/> logs.</summary>
internal static partial class DiskReserveLog
{
    [LoggerMessage(60, LogLevel.Error,
        "Log directory {Directory} is full: {FreeBytes} bytes are free, and log.dir.reserve.bytes keeps {ReserveBytes}. Records are "
        + "refused until {ResumeBytes} bytes are free: delete a topic, shorten a retention or enlarge the volume")]
    public static partial void Reached(ILogger logger, string directory, long freeBytes, long reserveBytes, long resumeBytes);

    [LoggerMessage(61, LogLevel.Information, "Log directory {Directory} accepts records again: {FreeBytes} bytes are free")]
    public static partial void Left(ILogger logger, string directory, long freeBytes);
}
