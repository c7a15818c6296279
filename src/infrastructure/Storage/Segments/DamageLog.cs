using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>What the storage layer logs about damaged bytes.</summary>
internal static partial class DamageLog
{
    [LoggerMessage(100, LogLevel.Warning, "{Bytes} bytes that were truncated from {Log} at offset {Offset} are kept in {Path}; delete "
        + "it when you do not need them")]
    public static partial void SetAside(ILogger logger, long bytes, string log, long offset, string path);

    [LoggerMessage(101, LogLevel.Error, "{Bytes} bytes that were truncated from {Log} at offset {Offset} are not kept: the disk is full")]
    public static partial void NoRoomToSetAside(ILogger logger, long bytes, string log, long offset);

    [LoggerMessage(102, LogLevel.Error, "Offsets {FirstOffset} to {LastOffset} are damaged in {Path} ({Bytes} bytes at position "
        + "{Position}); the batches around them are kept")]
    public static partial void Found(ILogger logger, long firstOffset, long lastOffset, string path, int bytes, int position);

    [LoggerMessage(103, LogLevel.Information, "The scrub has checked all closed segments in {Directory}, in {Seconds} s")]
    public static partial void ScrubCompleted(ILogger logger, string directory, long seconds);
}
