using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// The base class of all group types in a shard. A request of a protocol that the group does not use gets the same error as in Kafka.
/// </summary>
public abstract class Group(string groupId)
{
    private long _contentBytes;

    public string GroupId { get; } = groupId;

    public abstract GroupKind Kind { get; }

    /// <summary>State as ListGroups shows it.</summary>
    public abstract string StateName { get; }

    /// <summary>Protocol type as ListGroups shows it; empty when it is not known.</summary>
    public abstract string ProtocolType { get; }

    /// <summary>Members now.</summary>
    public abstract int MemberCount { get; }

    /// <summary>True when the group has no members.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>Clients that were given a member id and have not joined with it yet.</summary>
    internal virtual int PendingCount => 0;

    internal abstract IEnumerable<string> CurrentMemberIds { get; }

    /// <summary>Its memory, without that of its offsets.</summary>
    internal long EstimatedBytes => GroupBytes.OfEmpty(this) + _contentBytes;

    /// <summary>The table that counts its memory; null while it is in none.</summary>
    internal GroupTable? CountedIn { get; set; }

    /// <summary>Whether a client that joins with these ids takes a place that it has already.</summary>
    internal abstract bool Knows(string memberId, string? instanceId);

    internal void AddBytes(long bytes)
    {
        _contentBytes += bytes;
        CountedIn?.EstimatedBytes += bytes;
    }

    /// <summary>True when a member is known to read the topic, so that its offsets may neither be deleted nor expire.</summary>
    public abstract bool IsSubscribedTo(string topic);

    /// <summary>True when this is a current member, and it subscribes to the topic.</summary>
    internal abstract bool IsMemberSubscribedTo(string memberId, string topic);

    /// <summary>True when the group reads all partitions of the topic, or is expected to when its members return.</summary>
    /// <param name="hasOffsets">Whether it has committed offsets in the topic.</param>
    internal virtual bool Follows(string topic, bool hasOffsets) => IsSubscribedTo(topic) || (hasOffsets && IsEmpty);

    /// <summary>Validates the sender of an OffsetCommit or TxnOffsetCommit. Returns the error, or None.</summary>
    /// <param name="generationOrEpoch">Generation of a classic member, epoch of any other; negative when the sender is no member.</param>
    public abstract ErrorCode CheckOffsetCommit(
        string memberId, string? instanceId, int generationOrEpoch, bool isTransactional, short apiVersion);

    /// <summary>
    /// Validates one partition of a commit that <see cref="CheckOffsetCommit"/> accepted. Returns the error, which fails the whole request,
    /// or None.
    /// </summary>
    public virtual ErrorCode CheckOffsetCommitOf(string memberId, int generationOrEpoch, Uuid topicId, TopicPartition partition) =>
        ErrorCode.None;

    /// <summary>Called when a member's commit has been accepted, which shows that the member is alive.</summary>
    public virtual void OffsetsCommitted(ShardStep step, string memberId)
    {
    }

    /// <summary>
    /// Validates the sender of an OffsetFetch. Returns the error, or None. A sender with no member id and a negative epoch is not a member
    /// and is always accepted.
    /// </summary>
    public abstract ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch);

    /// <summary>Validates an OffsetDelete. Returns the error, or None; topics are checked with <see cref="IsSubscribedTo"/>.</summary>
    public abstract ErrorCode CheckOffsetDelete();

    /// <summary>Checks that the group can be deleted. Returns the error, or None.</summary>
    public abstract ErrorCode CheckDelete();

    /// <summary>Writes the tombstones of the group, but not those of its offsets.</summary>
    public abstract void WriteTombstones(ShardStep step);

    /// <summary>The wall-clock time from which the age of an offset counts; null while the offsets of this group do not age.</summary>
    /// <param name="commitTimestampMs">When the offset was committed.</param>
    public abstract long? OffsetAgesSinceMs(long commitTimestampMs);

    /// <summary>Whether the group may be deleted once it has had neither members nor offsets for a while.</summary>
    public virtual bool MayBeForgotten => true;

    /// <summary>Called when the log has been loaded: starts a full session for every member.</summary>
    public abstract void Loaded(ShardStep step);

    /// <summary>
    /// Called when the group is removed from this shard: cancels its deadlines and completes its pending requests with the error.
    /// </summary>
    public abstract void Unload(ShardStep step, ErrorCode error);

    public virtual void SyncGroup(ShardStep step, GroupClient client, SyncGroupRequest request, Reply<SyncGroupResponse> reply) =>
        step.Respond(reply, new SyncGroupResponse { ErrorCode = ErrorCode.UnknownMemberId });

    public virtual void Heartbeat(ShardStep step, GroupClient client, HeartbeatRequest request, Reply<HeartbeatResponse> reply) =>
        step.Respond(reply, new HeartbeatResponse { ErrorCode = ErrorCode.UnknownMemberId });

    public virtual void LeaveGroup(ShardStep step, GroupClient client, LeaveGroupRequest request, Reply<LeaveGroupResponse> reply) =>
        step.Respond(reply, new LeaveGroupResponse
        {
            Members = request.Members.ToArray(static member => new LeaveGroupResponse.MemberResponse
            {
                MemberId = member.MemberId,
                GroupInstanceId = member.GroupInstanceId,
                ErrorCode = ErrorCode.UnknownMemberId,
            }),
        });
}
