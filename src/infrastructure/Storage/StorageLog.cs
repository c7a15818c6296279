using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage;

/// <summary>Everything the storage layer logs.</summary>
internal static partial class StorageLog
{
    [LoggerMessage(1, LogLevel.Error, "Stopping serving logs in dir {Directory}, it is offline: {Reason}")]
    public static partial void DirectoryFailed(ILogger logger, string directory, string reason);

    [LoggerMessage(2, LogLevel.Warning, "No room on {Directory}: {Operation} of {Log} is put off")]
    public static partial void DiskFull(ILogger logger, string directory, string operation, string log);

    [LoggerMessage(3, LogLevel.Warning,
        "Found invalid messages in {Log}: recovery truncated {Bytes} bytes at offset {Offset}, {Segments} later segments dropped")]
    public static partial void TailCut(ILogger logger, string log, long bytes, long offset, int segments);

    [LoggerMessage(4, LogLevel.Warning, "Producer snapshot {Path} is damaged and was removed")]
    public static partial void SnapshotDamaged(ILogger logger, string path);

    [LoggerMessage(5, LogLevel.Warning,
        "Checkpoint {File} in {Directory} cannot be read or does not match its checksum; its offsets are worked out from the logs")]
    public static partial void CheckpointDamaged(ILogger logger, string file, string directory);

    [LoggerMessage(6, LogLevel.Information, "Loaded {Count} logs from {Directory} in {ElapsedMs} ms (clean shutdown: {Clean})")]
    public static partial void DirectoryLoaded(ILogger logger, int count, string directory, long elapsedMs, bool clean);

    [LoggerMessage(7, LogLevel.Warning, "Directory {Path} is no partition directory and is left alone")]
    public static partial void StrayDirectory(ILogger logger, string path);

    [LoggerMessage(16, LogLevel.Information, "{Directory} is a copy of a node that had not been shut down, so its files may be from "
        + "different moments. Its segments are checked, and missing ones are repaired from other replicas")]
    public static partial void CopyOfRunningNode(ILogger logger, string directory);

    [LoggerMessage(9, LogLevel.Information, "Deleted {Count} segments of {Log}; it starts at {LogStartOffset} now")]
    public static partial void SegmentsDeleted(ILogger logger, int count, string log, long logStartOffset);

    [LoggerMessage(11, LogLevel.Information, "Compacted {Log} from offset {From} to {To}: {BytesBefore} bytes before, {BytesAfter} after")]
    public static partial void Compacted(ILogger logger, string log, long from, long to, long bytesBefore, long bytesAfter);

    [LoggerMessage(12, LogLevel.Error, "{Log} cannot be compacted and is left as it is until the next start: {Reason}")]
    public static partial void Uncleanable(ILogger logger, string log, string reason);

    [LoggerMessage(13, LogLevel.Error, "{Log} could not be read at offset {Offset}: {Reason}")]
    public static partial void ReadFailed(ILogger logger, string log, long offset, string reason);

    [LoggerMessage(14, LogLevel.Warning, "Found a corrupted index file, or none, beside {Path}; it is made anew")]
    public static partial void IndexesDamaged(ILogger logger, string path);

    [LoggerMessage(30, LogLevel.Warning, "One bit of {Path} was flipped and has been corrected. Check the disk and the memory")]
    public static partial void BitCorrected(ILogger logger, string path);

    [LoggerMessage(31, LogLevel.Warning, "The leader epoch checkpoint of {Log} is damaged; the epochs are read from the batches")]
    public static partial void EpochsDamaged(ILogger logger, string log);

    [LoggerMessage(32, LogLevel.Warning,
        "{Path} was edited or damaged, and is used as it is. If its values are right, delete its last line, the checksum")]
    public static partial void MetaChanged(ILogger logger, string path);

    [LoggerMessage(33, LogLevel.Warning, "Descriptors or memory are short, so logs keep fewer files open and may wait: {Reason}")]
    public static partial void Shortage(ILogger logger, string reason);

    [LoggerMessage(34, LogLevel.Warning,
        "The segment of {Log} at offset {BaseOffset} contains future timestamp(s), up to {TimestampMs}, so {Retention}.ms deletes neither "
        + "it nor later ones. Set {Retention}.bytes, or delete the records below offset {NextOffset} with kafka-delete-records.sh")]
    public static partial void FutureTimestamp(
        ILogger logger, string log, long baseOffset, long timestampMs, string retention, long nextOffset);

    [LoggerMessage(36, LogLevel.Warning,
        "The file of the segment of {Log} at offset {BaseOffset} is dated in the future, at {AcceptedMs}, so retention.ms treats its "
        + "records as written now. Check this machine's clock")]
    public static partial void FutureFile(ILogger logger, string log, long baseOffset, long acceptedMs);

    [LoggerMessage(35, LogLevel.Information, "The system clock has jumped {Direction} by {Seconds} s. A jump forward lets records and "
        + "offsets expire only once it has lasted an hour")]
    public static partial void ClockJumped(ILogger logger, string direction, long seconds);

    [LoggerMessage(10, LogLevel.Error, "Background work failed ({Operation}) on {Log}, which is left alone for a while")]
    public static partial void WorkFailed(ILogger logger, Exception cause, string operation, string log);

    [LoggerMessage(78, LogLevel.Information, "{Path} is still in use, and is deleted when its files have been closed: {Reason}")]
    public static partial void DirectoryBusy(ILogger logger, string path, string? reason);
}
