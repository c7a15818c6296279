using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tiering;

/// <summary>Log events of tiered storage.</summary>
internal static partial class TieringLog
{
    [LoggerMessage(2900, LogLevel.Information, "Copied offsets {FirstOffset} to {LastOffset} of {Partition} to remote segment {SegmentId}")]
    public static partial void Copied(ILogger logger, long firstOffset, long lastOffset, TopicPartition partition, Uuid segmentId);

    [LoggerMessage(2901, LogLevel.Information, "Deleted {Count} remote segments of {Partition}")]
    public static partial void Deleted(ILogger logger, int count, TopicPartition partition);

    [LoggerMessage(2902, LogLevel.Warning, "Tiered storage failed to {Work} for {Partition} and will retry: {Reason}")]
    public static partial void Failed(ILogger logger, string work, TopicPartition partition, string reason);

    [LoggerMessage(2903, LogLevel.Information, "Tiered storage is able to {Work} again")]
    public static partial void Recovered(ILogger logger, string work);

    [LoggerMessage(2904, LogLevel.Error, "Tiered storage met an unexpected error while trying to {Work} for {Partition}")]
    public static partial void Unexpected(ILogger logger, Exception cause, string work, TopicPartition partition);

    [LoggerMessage(2905, LogLevel.Warning, "{Partition} became the leader without its latest records and continues at offset {Offset}, "
        + "after its remote segments. Records that were not copied are lost, and {Aborted} transactions open there are aborted")]
    public static partial void ResumedAfterRemote(ILogger logger, TopicPartition partition, long offset, int aborted);

    [LoggerMessage(2906, LogLevel.Information, "The log start offset of {Partition} moves to {Offset}: the store has no earlier record")]
    public static partial void LogStartCorrected(ILogger logger, TopicPartition partition, long offset);

    [LoggerMessage(2907, LogLevel.Warning, "The record at offset {Offset} of __remote_log_metadata-{Partition} is skipped: {Reason}")]
    public static partial void RecordSkipped(ILogger logger, long offset, int partition, string reason);

    [LoggerMessage(2908, LogLevel.Information, "{Partition} is empty and starts at offset {Offset}. The store could not be searched "
        + "for segments of it: {Reason}")]
    public static partial void StartedUnchecked(ILogger logger, TopicPartition partition, long offset, string reason);

    [LoggerMessage(2940, LogLevel.Information, "{Partition} continues at offset {Offset}. The store could not be searched for later "
        + "segments of it: {Reason}")]
    public static partial void ContinuedUnchecked(ILogger logger, TopicPartition partition, long offset, string reason);

    [LoggerMessage(2920, LogLevel.Information, "The leader epochs of the remote part of {Partition} were taken from __remote_log_metadata")]
    public static partial void EpochsRestored(ILogger logger, TopicPartition partition);

    [LoggerMessage(2921, LogLevel.Warning, "{Count} remote segments of {Partition} from offset {Offset} on do not fit the leader epochs of "
        + "its log, as after an unclean election or a restore of disks. Consumers do not get their records. They go only by retention "
        + "or DeleteRecords")]
    public static partial void SegmentsDiverge(ILogger logger, int count, TopicPartition partition, long offset);

    [LoggerMessage(2922, LogLevel.Warning, "{Partition} has remote.storage.enable=true, so the default log.cleanup.policy does not make it "
        + "compacted. To compact it, switch its tiering off first; to end this warning, give its topic cleanup.policy=delete")]
    public static partial void CompactionIgnored(ILogger logger, TopicPartition partition);

    [LoggerMessage(2923, LogLevel.Warning, "{Store} lacks the {Segment}, or has it in part. Its records are copied again")]
    public static partial void CopyMissing(ILogger logger, string store, RemoteSegmentKey segment);

    [LoggerMessage(2924, LogLevel.Warning, "The transaction index of the remote {Segment} is damaged or missing. It is made from the "
        + "batches whenever it is needed, which delays read_committed consumers")]
    public static partial void TransactionIndexDamaged(ILogger logger, RemoteSegmentKey segment);

    [LoggerMessage(2925, LogLevel.Information, "{Store} is marked as a store of this cluster by the object {Key}")]
    public static partial void Marked(ILogger logger, string store, string key);

    [LoggerMessage(2926, LogLevel.Warning, "The remote segment of {Partition} at offset {BaseOffset} contains future timestamp(s), up to "
        + "{TimestampMs}, so retention.ms deletes neither it nor later ones. Set retention.bytes, or delete the records below offset "
        + "{NextOffset} with kafka-delete-records.sh")]
    public static partial void FutureTimestamp(
        ILogger logger, TopicPartition partition, long baseOffset, long timestampMs, long nextOffset);

    [LoggerMessage(2927, LogLevel.Warning, "{Count} remote segment(s) of {Partition} with old timestamps are dated in the future, so "
        + "retention.ms treats their records as written now. Check the clocks of the brokers")]
    public static partial void FutureDates(ILogger logger, int count, TopicPartition partition);
}
