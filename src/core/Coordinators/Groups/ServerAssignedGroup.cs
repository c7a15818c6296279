using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// The members, epochs and target assignments of a consumer, share or streams group. They are in the log, and change only when records are
/// applied.
/// </summary>
/// <typeparam name="TTarget">What is assigned to a member: partitions or tasks.</typeparam>
internal abstract class ServerAssignedGroup<TMember, TTarget>(string groupId, MemberTimers timers) : Group(groupId)
    where TMember : GroupMember
    where TTarget : class
{
    /// <summary>The initial group epoch and assignment epoch: an existing group never has epoch 0.</summary>
    protected const int FirstEpoch = 1;

    /// <summary>The first version of OffsetCommit with a member epoch (KIP-848).</summary>
    private const short FirstCommitVersionWithEpoch = 9;

    private readonly Dictionary<string, TMember> _members = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TTarget> _targets = new(StringComparer.Ordinal);

    // By instance id. Null until the group has had one, as most never do.
    private Dictionary<string, TMember>? _staticMembers;

    public override int MemberCount => _members.Count;

    public override bool IsEmpty => _members.Count == 0;

    /// <summary>The group epoch, bumped by every change of members, subscriptions or topics.</summary>
    public int Epoch { get; private set; } = FirstEpoch;

    /// <summary>The hash of the subscribed topics' metadata in <see cref="Epoch"/>.</summary>
    public long MetadataHash { get; private set; }

    /// <summary>Epoch for which the target assignment was computed.</summary>
    public int TargetEpoch { get; private set; } = FirstEpoch;

    /// <summary>Wall-clock time at which the target assignment was computed; 0 lets the next one be computed at once.</summary>
    public long TargetTimestampMs { get; private set; }

    public Dictionary<string, TMember>.ValueCollection Members => _members.Values;

    public IReadOnlyDictionary<string, TTarget> Targets => _targets;

    internal override IEnumerable<string> CurrentMemberIds => _members.Keys;

    public TMember? Member(string memberId) => _members.GetValueOrDefault(memberId);

    public TMember? StaticMember(string? instanceId) => instanceId is null ? null : _staticMembers?.GetValueOrDefault(instanceId);

    internal override bool Knows(string memberId, string? instanceId) => (Member(memberId) ?? StaticMember(instanceId)) is not null;

    internal override bool IsMemberSubscribedTo(string memberId, string topic) =>
        Member(memberId) is { } member && Subscribes(member, topic);

    /// <summary>A member's target assignment; null when it has none yet. A new static member gets that of its predecessor.</summary>
    public TTarget? Target(string memberId, string? instanceId = null) =>
        _targets.GetValueOrDefault(StaticMember(instanceId)?.MemberId ?? memberId);

    /// <summary>True when the minimum time between two target assignments has elapsed (KIP-1263).</summary>
    public bool MayAssign(ShardStep step, int intervalMs) => TargetTimestampMs == 0 || step.MsSince(TargetTimestampMs) >= intervalMs;

    public void SetEpoch(int epoch, long metadataHash)
    {
        Epoch = epoch;
        MetadataHash = metadataHash;
    }

    public void SetTargetEpoch(int epoch, long timestampMs)
    {
        TargetEpoch = epoch;
        TargetTimestampMs = timestampMs;
    }

    public void SetTarget(string memberId, TTarget target) => _targets[memberId] = target;

    public void RemoveTarget(string memberId) => _targets.Remove(memberId);

    /// <summary>Adds a member, or replaces the one with the same id.</summary>
    public void Put(TMember member)
    {
        TMember? before = Member(member.MemberId);
        _members[member.MemberId] = member;
        MemberChanged(before, member);
    }

    public void Remove(string memberId)
    {
        if (_members.Remove(memberId, out TMember? member)) MemberChanged(member, null);
    }

    /// <returns>GROUP_MAX_SIZE_REACHED when the sender is a new member and there is no room for it; null otherwise.</returns>
    public GroupError? CheckRoom(string memberId, string? instanceId, int most) => MemberCount < most || Knows(memberId, instanceId)
        ? null : new(ErrorCode.GroupMaxSizeReached, $"The {ProtocolType} group has reached its maximum capacity of {most} members.");

    /// <summary>Finds the sender of a request that only a member can send.</summary>
    /// <returns>UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID; null when it is found.</returns>
    public GroupError? TryIdentify(string memberId, string? instanceId, out TMember member)
    {
        member = (instanceId is null ? Member(memberId) : StaticMember(instanceId))!;
        if (member is null)
        {
            return new(
                ErrorCode.UnknownMemberId,
                instanceId is null ? $"Member {memberId} is not a member of group {GroupId}." : $"Instance id {instanceId} is unknown.");
        }

        return member.MemberId == memberId ? null : new(
            ErrorCode.FencedInstanceId, $"Static member {memberId} with instance id {instanceId} was fenced by member {member.MemberId}.");
    }

    public override ErrorCode CheckOffsetCommit(
        string memberId, string? instanceId, int generationOrEpoch, bool isTransactional, short apiVersion)
    {
        if (generationOrEpoch < 0 && IsEmpty) return ErrorCode.None;

        // A producer that does not know its consumer's member epoch is fenced by its producer epoch instead.
        if (isTransactional && generationOrEpoch == -1 && memberId.Length == 0 && instanceId is null) return ErrorCode.None;
        if (Member(memberId) is not { } member) return ErrorCode.UnknownMemberId;
        if (!isTransactional && !member.IsClassic && apiVersion < FirstCommitVersionWithEpoch) return ErrorCode.UnsupportedVersion;
        return generationOrEpoch > member.Epoch ? Stale(member) : ErrorCode.None;
    }

    /// <summary>An older epoch is still valid for partitions that the member has owned since that epoch (KIP-1251).</summary>
    public override ErrorCode CheckOffsetCommitOf(string memberId, int generationOrEpoch, Uuid topicId, TopicPartition partition)
    {
        // Commits to an empty group, and those of a producer without a member epoch, have no member and are accepted.
        if (Member(memberId) is not { } member || generationOrEpoch == member.Epoch) return ErrorCode.None;
        return OwnedSinceEpoch(member, topicId, partition) <= generationOrEpoch ? ErrorCode.None : Stale(member);
    }

    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch)
    {
        if (memberId is null && memberEpoch < 0) return ErrorCode.None;
        if (memberId is null || Member(memberId) is not { } member) return ErrorCode.UnknownMemberId;
        return memberEpoch == member.Epoch ? ErrorCode.None : Stale(member);
    }

    public override ErrorCode CheckOffsetDelete() => ErrorCode.None;

    public override ErrorCode CheckDelete() => IsEmpty ? ErrorCode.None : ErrorCode.NonEmptyGroup;

    public override long? OffsetAgesSinceMs(long commitTimestampMs) => commitTimestampMs;

    public override void Unload(ShardStep step, ErrorCode error)
    {
        foreach (string memberId in _members.Keys) timers.Cancel(GroupId, memberId);
    }

    /// <summary>Whether a member subscribes to the topic. By default, all members have the group's subscription.</summary>
    public virtual bool Subscribes(TMember member, string topic) => IsSubscribedTo(topic);

    /// <summary>The epoch in which the member got a partition that it still owns; null for any other partition.</summary>
    protected virtual int? OwnedSinceEpoch(TMember member, Uuid topicId, TopicPartition partition) => null;

    /// <summary>Updates what is derived from the members, after one was added, replaced or removed.</summary>
    protected virtual void MemberChanged(TMember? before, TMember? after)
    {
        AddBytes(GroupBytes.Of(after) - GroupBytes.Of(before));

        // While a compacted log is read, another member may have got the instance id already.
        if (before?.InstanceId is { } former && StaticMember(former)?.MemberId == before.MemberId) _staticMembers!.Remove(former);
        if (after?.InstanceId is { } instanceId) (_staticMembers ??= new(StringComparer.Ordinal))[instanceId] = after;
    }

    private static ErrorCode Stale(TMember member) => member.IsClassic ? ErrorCode.IllegalGeneration : ErrorCode.StaleMemberEpoch;
}
