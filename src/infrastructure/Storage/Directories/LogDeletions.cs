using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Keeping;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>Deletes logs. A log's directory is renamed at once and removed after file.delete.delay.ms.</summary>
internal sealed class LogDeletions(IReadOnlyList<LogDirectory> directories, Housekeeping housekeeping, TimeProvider time)
{
    private long WallClockMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Takes a log out of service.</summary>
    /// <param name="keptAs">The description of its deleted topic, if the directory is to be kept until the deadline in it.</param>
    public void Delete(PartitionLog log, DeletedTopicFile.TopicData? keptAs = null)
    {
        string name = SegmentName.MarkedDirectory(
            log.TopicPartition.Topic, log.TopicPartition.Partition, Guid.NewGuid(), SegmentName.DeleteDirectorySuffix);
        LogDirectory directory = DirectoryOf(log);
        string path = Path.Combine(directory.Path, name);

        // Before the rename, because a start removes a renamed directory without a description. A full disk keeps nothing.
        DeletedPart? part = keptAs is null ? null : new(directory.Store, path, Describe(keptAs, log));
        bool isKept = part is not null
            && directory.Attempt("keep deleted log", () => DeletedPart.Write(directory.Store, log.DirectoryPath, part.Topic));
        if (TryRename(log, path) && isKept) directory.Kept.Add(part!);
        else housekeeping.DeleteLater(directory, path, Deadlines.After(WallClockMs, log.Config.FileDeleteDelayMs));
    }

    /// <summary>Takes a log out of service as <see cref="Delete"/> does, and keeps its directory as a stray log.</summary>
    /// <param name="reason">Why it is dropped, as a clause for the warning.</param>
    /// <param name="kind">Only an obsolete log expires, at once if log.kept.retention.ms is 0.</param>
    public void Keep(PartitionLog log, string reason, StrayKind kind = StrayKind.Unexplained)
    {
        LogDirectory directory = DirectoryOf(log);
        string path = directory.Kept.NewPath(log.TopicPartition, kind, WallClockMs);
        if (log.LogStartOffset > 0)
        {
            directory.Attempt("keep log start offset", () => StrayStart.Write(directory.Store, log.DirectoryPath, log.LogStartOffset));
        }

        if (kind == StrayKind.Obsolete && !directory.Kept.IsEnabled) Delete(log);
        else if (TryRename(log, path)) directory.Kept.Add(path, log.SizeBytes, $"The log of {log.TopicPartition} is stray: {reason}");
    }

    /// <summary>Keeps a log as a stray log, because another topic has its name now.</summary>
    public void KeepInFavourOf(Uuid topicId, PartitionLog log) =>
        Keep(log, $"it has topic id {log.TopicId}, and the metadata has {topicId}");

    /// <summary>
    /// Keeps a log of an earlier run as a stray log if a power loss has erased its topic id before anything was flushed, because its
    /// records may belong to a deleted topic of the same name. False if the log stays.
    /// </summary>
    public bool KeepIfTopicIdIsLost(PartitionLog log)
    {
        if (log.TopicId != Uuid.Zero || log.LogEndOffset == 0 || log.Verdict.Checkpoint.RecoveryPoint != 0) return false;
        LogDirectory directory = DirectoryOf(log);
        bool isLost = !directory.WasCleanShutdown && directory.Store.FileExists(Path.Combine(log.DirectoryPath, PartitionMetadata.FileName))
            && PartitionMetadata.ReadIdsOneBitAway(directory.Store, log.DirectoryPath).Count == 0;
        if (isLost) Keep(log, "a power loss has erased its topic id");
        return isLost;
    }

    /// <summary>
    /// Durably deletes a log that has moved to another directory, so that a power loss cannot bring it back as a duplicate.
    /// </summary>
    public void DeleteDurably(PartitionLog log)
    {
        Delete(log);
        LogDirectory directory = DirectoryOf(log);
        directory.Attempt("delete log", () => directory.Store.SyncDirectory(directory.Path));
    }

    /// <summary>A copy of a topic's description with the present state of one of its logs.</summary>
    private static DeletedTopicFile.TopicData Describe(DeletedTopicFile.TopicData topic, PartitionLog log)
    {
        long localStart = Math.Max(log.LogStartOffset, log.Tier.LocalStartOffset);
        DeletedTopicFile.ReplicaData replica = new()
        {
            PartitionIndex = log.TopicPartition.Partition,
            LogStartOffset = localStart,
            EndOffset = log.LogEndOffset,
            HighWatermark = log.HighWatermark,
            LastEpoch = log.LatestEpoch,
            SizeBytes = log.SizeBytes,
            HadRemotePart = log.LogStartOffset < localStart,
        };
        return new()
        {
            TopicId = topic.TopicId,
            Name = topic.Name,
            PartitionCount = topic.PartitionCount,
            ReplicationFactor = topic.ReplicationFactor,
            DeletedAtMs = topic.DeletedAtMs,
            DeadlineMs = topic.DeadlineMs,
            PausedMs = topic.PausedMs,
            Configs = topic.Configs,
            Replicas = [replica],
        };
    }

    private LogDirectory DirectoryOf(PartitionLog log) => directories.First(directory => directory.Path == log.LogDirectory);

    private bool TryRename(PartitionLog log, string path) => DirectoryOf(log).Attempt("delete log", () => log.RenameDirectory(path));
}
