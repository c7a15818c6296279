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

    [LoggerMessage(180, LogLevel.Error, "The metadata log in {Directory} is damaged: {Finding}")]
    public static partial void Damaged(ILogger logger, string directory, string finding);

    [LoggerMessage(181, LogLevel.Error, "This node has lost records of the metadata log: it ends at offset {EndOffset}, and was fsynced up "
        + "to {SyncedOffset}. Until it has fetched them from a leader it votes only for a node that has them. Start all voters. If they "
        + "still elect no leader, run 'touch {AcceptPath}' and restart this node, on only as many nodes as a majority needs: records "
        + "that only those nodes had are then lost")]
    public static partial void RecordsLost(ILogger logger, long endOffset, long syncedOffset, string acceptPath);

    [LoggerMessage(182, LogLevel.Information, "The metadata log is whole again, at offset {EndOffset}")]
    public static partial void RecordsRestored(ILogger logger, long endOffset);

    [LoggerMessage(183, LogLevel.Warning, "Offsets from {EndOffset} up to {SyncedOffset} of the metadata log are given up, as {AcceptPath} "
        + "asks; that file is deleted now")]
    public static partial void LossAccepted(ILogger logger, long endOffset, long syncedOffset, string acceptPath);

    [LoggerMessage(184, LogLevel.Information, "Snapshot {Name} replaces the damaged part of the metadata log; no record is lost")]
    public static partial void DamageReplaced(ILogger logger, string name);

    [LoggerMessage(186, LogLevel.Warning, "{Directory} is an older copy. This metadata log ends at offset {EndOffset}, and the node had "
        + "reached {SyncedOffset}. The node continues without the changes in between")]
    public static partial void CopyAccepted(ILogger logger, string directory, long endOffset, long syncedOffset);

    [LoggerMessage(192, LogLevel.Warning, "{Path} says that older metadata was restored. It counts only if this node is the next to become "
        + "the active controller: the most recent log then leads, and partitions without unclean elections wait for all replicas")]
    public static partial void RestoreDeclared(ILogger logger, string path);

    [LoggerMessage(187, LogLevel.Error, "All voters are up, and none has the metadata log up to offset {SyncedOffset}, which this node had "
        + "reached. The newest log among them wins, and later changes of metadata are undone")]
    public static partial void LossGivenUp(ILogger logger, long syncedOffset);

    [LoggerMessage(189, LogLevel.Warning, "The metadata log is empty, but this node has logs of partitions. Another voter may still have "
        + "the metadata, so start them all. If one will not return, run 'touch {AcceptPath}' on the others and restart them")]
    public static partial void Wiped(ILogger logger, string acceptPath);

    [LoggerMessage(188, LogLevel.Error, "The quorum has lost committed metadata, and this node follows it. Its "
        + "former metadata log is kept in {Path}. To get that metadata back, stop all nodes, make it the metadata log of each, "
        + "and run kafka-broker recover restored on each controller")]
    public static partial void CommittedReplaced(ILogger logger, string path);

    [LoggerMessage(185, LogLevel.Warning, "The scrub could not read the metadata log and will be retried")]
    public static partial void ScrubFailed(ILogger logger, Exception exception);
}
