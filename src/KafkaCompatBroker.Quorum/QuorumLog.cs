using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>The log events of the quorum and of the metadata log.</summary>
internal static partial class QuorumLog
{
    [LoggerMessage(99, LogLevel.Information, "Completed transition to {Role} of the metadata quorum in epoch {Epoch}")]
    public static partial void QuorumRole(ILogger logger, string role, int epoch);

    [LoggerMessage(100, LogLevel.Error, "Snapshot {Path} is damaged and is not used: {Reason}")]
    public static partial void SnapshotDamaged(ILogger logger, string path, string reason);

    [LoggerMessage(101, LogLevel.Information, "Metadata quorum: epoch {Epoch}, leader {Leader}")]
    public static partial void QuorumLeadership(ILogger logger, int epoch, int leader);

    [LoggerMessage(102, LogLevel.Information, "Snapshot {Name} of the metadata log is written")]
    public static partial void SnapshotWritten(ILogger logger, string name);

    [LoggerMessage(103, LogLevel.Warning, "Snapshot {Name} of the metadata log could not be written and will be retried")]
    public static partial void SnapshotFailed(ILogger logger, Exception exception, string name);

    [LoggerMessage(104, LogLevel.Information, "Snapshot {Name} is deleted; the metadata log now starts at {StartOffset}")]
    public static partial void SnapshotDeleted(ILogger logger, string name, long startOffset);

    [LoggerMessage(105, LogLevel.Error, "The disk of the metadata log is full, metadata cannot change until there is room: {Reason}")]
    public static partial void MetadataLogFull(ILogger logger, string reason);

    [LoggerMessage(106, LogLevel.Critical, "The metadata log failed")]
    public static partial void MetadataLogFailed(ILogger logger, Exception exception);

    [LoggerMessage(112, LogLevel.Information, "Snapshot {Name} from the leader replaces the metadata log")]
    public static partial void SnapshotLoaded(ILogger logger, string name);
}
