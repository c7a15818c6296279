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

    [LoggerMessage(2905, LogLevel.Warning, "{Partition} became the leader with an empty log and continues at offset {Offset}, after its "
        + "remote segments. Records that were not copied are lost, and {Aborted} transactions that were open there are aborted")]
    public static partial void ResumedAfterRemote(ILogger logger, TopicPartition partition, long offset, int aborted);

    [LoggerMessage(2906, LogLevel.Information, "The log start offset of {Partition} moves to {Offset}: the store has no earlier record")]
    public static partial void LogStartCorrected(ILogger logger, TopicPartition partition, long offset);

    [LoggerMessage(2907, LogLevel.Warning, "The record at offset {Offset} of __remote_log_metadata-{Partition} is skipped: {Reason}")]
    public static partial void RecordSkipped(ILogger logger, long offset, int partition, string reason);

    [LoggerMessage(2908, LogLevel.Information, "{Partition} is empty and starts at offset 0. The store could not be searched for "
        + "segments of it: {Reason}")]
    public static partial void StartedUnchecked(ILogger logger, TopicPartition partition, string reason);
}
