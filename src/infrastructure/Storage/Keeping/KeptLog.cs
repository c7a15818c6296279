using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>What is logged about kept records.</summary>
internal static partial class KeptLog
{
    [LoggerMessage(EventId = 70, Message =
        "{Reason}. {Bytes} bytes are kept in {Path} for {RetentionMs} ms from then, or until the disk is nearly full. "
        + "Read them with kafka-dump-log.sh; move the directory out of the log directory to keep them longer")]
    public static partial void Kept(ILogger logger, LogLevel level, string reason, long bytes, string path, long retentionMs);

    [LoggerMessage(15, LogLevel.Warning,
        "{Reason}. {Bytes} bytes stay in {Path} until you decide, because they may be the only copy of their records. "
        + "kafka-broker restore --stray restores or discards them")]
    public static partial void KeptUntilDecided(ILogger logger, string reason, long bytes, string path);

    [LoggerMessage(77, LogLevel.Warning,
        "The metadata assigns {Partition} to this broker again, so the stray log {Path} is its log again")]
    public static partial void TakenBack(ILogger logger, TopicPartition partition, string path);

    [LoggerMessage(76, LogLevel.Warning, "The stray log {Path} cannot be read: {Reason}")]
    public static partial void Unreadable(ILogger logger, string path, string reason);

    [LoggerMessage(71, LogLevel.Information, "Deleted the kept records in {Path}: {Property} has passed")]
    public static partial void Expired(ILogger logger, string path, string property);

    [LoggerMessage(72, LogLevel.Warning, "Deleted the kept records in {Path} early: the disk is nearly full")]
    public static partial void DeletedForRoom(ILogger logger, string path);

    [LoggerMessage(73, LogLevel.Warning,
        "{Log} is truncated below its high watermark, and {Bytes} bytes from offset {Offset} on are not kept: the disk is nearly full")]
    public static partial void NoRoom(ILogger logger, string log, long bytes, long offset);

    [LoggerMessage(74, LogLevel.Information,
        "A part of the deleted topic {Topic} is kept in {Path} for {RetentionMs} ms from the deletion, or until the disk is nearly full")]
    public static partial void DeletedTopicKept(ILogger logger, string topic, string path, long retentionMs);

    [LoggerMessage(75, LogLevel.Warning, "The part of a deleted topic in {Path} is not kept any longer: its description is damaged")]
    public static partial void DescriptionDamaged(ILogger logger, string path);
}
