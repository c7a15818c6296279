using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>A committed offset as stored in the log.</summary>
/// <param name="RecordOffset">
/// The record's position in the log. Between a transactional commit and another one, the later record wins.
/// </param>
/// <param name="LeaderEpoch">Leader epoch of the record before the offset, -1 when it is not known.</param>
/// <param name="CommitTimestampMs">Wall-clock time of the commit.</param>
/// <param name="ExpireTimestampMs">The expiry time that the client requested (before v5 of OffsetCommit), -1 otherwise.</param>
/// <param name="TopicId">Zero when it is not known.</param>
internal readonly record struct CommittedOffset(
    long Offset, long RecordOffset, int LeaderEpoch, string Metadata, long CommitTimestampMs, long ExpireTimestampMs, Uuid TopicId)
{
    /// <summary>When the offset last changed: clients commit the same one again and again. Compaction may forget those commits.</summary>
    public long MovedMs { get; init; } = CommitTimestampMs;

    public static CommittedOffset Of(OffsetCommitValue value, long recordOffset) =>
        new(value.Offset, recordOffset, value.LeaderEpoch, value.Metadata, value.CommitTimestamp, value.ExpireTimestamp, value.TopicId);

    /// <summary>False when the requested topic is a different topic with the same name.</summary>
    public bool IsOf(Uuid topicId) => TopicId == Uuid.Zero || topicId == Uuid.Zero || TopicId == topicId;
}
