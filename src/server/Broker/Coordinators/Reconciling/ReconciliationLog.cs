using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Coordinators.Reconciling;

internal static partial class ReconciliationLog
{
    [LoggerMessage(7400, LogLevel.Information,
        "The last run may have lost writes that were not fsynced. Reconciling transactions and group offsets with the recovered logs")]
    public static partial void Began(ILogger logger);

    [LoggerMessage(7401, LogLevel.Information, "Reconciled transactions and group offsets with the recovered logs")]
    public static partial void Ended(ILogger logger);

    [LoggerMessage(7402, LogLevel.Error,
        "Transactions and group offsets are not fully reconciled with the recovered logs: {Problem}. The broker serves clients anyway, so "
        + "a transaction may hang or share the outcome of its producer's next one, and a group may skip new records. Fix the cause and "
        + "restart the broker, which then tries again")]
    public static partial void Incomplete(ILogger logger, string problem);

    [LoggerMessage(7403, LogLevel.Warning,
        "Aborted the open transaction of producer {ProducerId} in {Partition}, from offset {FirstOffset} to {LastOffset}, because its "
        + "marker or its coordinator's record was lost")]
    public static partial void Aborted(ILogger logger, long producerId, TopicPartition partition, long firstOffset, long lastOffset);

    [LoggerMessage(7404, LogLevel.Information,
        "Wrote the lost commit marker of producer {ProducerId} in {Partition} again, for offsets {FirstOffset} to {LastOffset}")]
    public static partial void Committed(ILogger logger, long producerId, TopicPartition partition, long firstOffset, long lastOffset);

    [LoggerMessage(7405, LogLevel.Warning,
        "Fenced the producer of the transactional id {TransactionalId} and aborted its transaction, because records of it may be lost. "
        + "The application must create a new producer")]
    public static partial void Fenced(ILogger logger, string transactionalId);

    [LoggerMessage(7406, LogLevel.Warning,
        "Lowered the offset of the group {GroupId} in {Partition} from {Offset} to {EndOffset}, where the recovered log ends")]
    public static partial void OffsetLowered(ILogger logger, string groupId, TopicPartition partition, long offset, long endOffset);

    [LoggerMessage(7407, LogLevel.Warning,
        "The disk is too full to reconcile transactions and group offsets. Free space, for example by deleting a topic. Until the "
        + "reconciliation has then finished, the broker closes the connections of clients that produce, or fetch or commit offsets")]
    public static partial void WaitsForSpace(ILogger logger);
}
