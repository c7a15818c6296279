using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>
/// A group of the classic protocol: all members join, the coordinator picks a leader and a protocol, and the leader computes the
/// assignment. It also represents a "simple" group, which only holds offsets. The log stores the members and assignments of each completed
/// generation, and when the group became empty.
/// </summary>
internal sealed class ClassicGroup : Group
{
    private HashSet<string>? _subscribedTopics;
    private StaticReplacement? _replacement;

    public ClassicGroup(GroupTable table, string groupId)
        : base(groupId)
    {
        Table = table;
        Members = new ClassicMembers(this);
        Rebalance = new ClassicRebalance(this);
    }

    public GroupTable Table { get; }

    public ClassicRebalance Rebalance { get; }

    public ClassicMembers Members { get; }

    public ClassicGroupState State { get; private set; } = ClassicGroupState.Empty;

    /// <summary>The previous state. A rebalance that follows Empty is the initial one and waits for more members.</summary>
    public ClassicGroupState PreviousState { get; private set; } = ClassicGroupState.Empty;

    /// <summary>Wall-clock time of the last change of state; -1 when it is not known.</summary>
    public long StateSinceMs { get; private set; } = -1;

    public int Generation { get; private set; }

    /// <summary>Null until a member has joined.</summary>
    public string? Type { get; set; }

    /// <summary>The protocol of this generation; null when the group is empty.</summary>
    public string? ProtocolName { get; private set; }

    /// <summary>
    /// True in a generation that a downgrade has left unfinished: its assignment only says what the members may be reading, and their
    /// JoinGroup responses may have named other protocols. Its record has members but no timestamp, so a new coordinator knows it too.
    /// </summary>
    public bool IsProvisional { get; private set; }

    /// <inheritdoc/>
    public override GroupKind Kind => GroupKind.Classic;

    /// <inheritdoc/>
    public override string StateName => State.ToString();

    /// <inheritdoc/>
    public override string ProtocolType => Type ?? "";

    /// <inheritdoc/>
    public override int MemberCount => Members.Count;

    /// <inheritdoc/>
    public override bool IsEmpty => State == ClassicGroupState.Empty;

    internal override int PendingCount => Members.PendingCount;

    internal override IEnumerable<string> CurrentMemberIds => Members.All.Select(static member => member.MemberId);

    private bool IsOfConsumers => Type == SubscribedTopics.ConsumerProtocolType;

    internal override bool Knows(string memberId, string? instanceId) =>
        Members.TryFind(memberId, out _) || Members.IsPending(memberId)
        || (instanceId is not null && Members.OfInstance(instanceId) is not null);

    public void TransitionTo(ClassicGroupState state, long wallClockMs)
    {
        PreviousState = State;
        State = state;
        StateSinceMs = wallClockMs;
    }

    /// <summary>Begins the next generation with the members that are there now.</summary>
    public void StartGeneration(long wallClockMs)
    {
        Generation++;
        IsProvisional = false;
        ProtocolName = Members.Count > 0 ? Members.SelectProtocol() : null;
        _subscribedTopics = IsOfConsumers ? SubscribedTopics.Of(Members.All, ProtocolName) : null;
        TransitionTo(Members.Count > 0 ? ClassicGroupState.CompletingRebalance : ClassicGroupState.Empty, wallClockMs);
    }

    /// <summary>Validates the sender's member id and group instance id (KIP-345). Returns the error, or None.</summary>
    public ErrorCode CheckMember(string memberId, string? instanceId)
    {
        if (instanceId is not null)
        {
            ClassicMember? current = Members.OfInstance(instanceId);
            if (current is null) return ErrorCode.UnknownMemberId;
            if (current.MemberId != memberId) return ErrorCode.FencedInstanceId;
        }

        return Members.TryFind(memberId, out _) ? ErrorCode.None : ErrorCode.UnknownMemberId;
    }

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => _subscribedTopics?.Contains(topic) ?? IsOfConsumers;

    internal override bool IsMemberSubscribedTo(string memberId, string topic) =>
        IsOfConsumers && Members.TryFind(memberId, out ClassicMember? member) && SubscribedTopics.Include(member, topic);

    /// <summary>Until the group is stable, the known subscriptions are those of an earlier generation, which may have been empty.</summary>
    internal override bool Follows(string topic, bool hasOffsets) => IsOfConsumers
        && (_subscribedTopics?.Contains(topic) == true || (hasOffsets && (_subscribedTopics is null || State != ClassicGroupState.Stable)));

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetCommit(
        string memberId, string? instanceId, int generationOrEpoch, bool isTransactional, short apiVersion)
    {
        if (generationOrEpoch < 0 && IsEmpty) return ErrorCode.None;
        if (generationOrEpoch >= 0 || memberId.Length > 0 || instanceId is not null)
        {
            ErrorCode error = CheckMember(memberId, instanceId);
            if (error != ErrorCode.None) return error;
            if (generationOrEpoch != Generation) return ErrorCode.IllegalGeneration;
        }
        else if (!isTransactional && !IsEmpty)
        {
            return ErrorCode.UnknownMemberId;
        }

        // The member knows the new generation, but its partitions may already belong to another member.
        return !isTransactional && State == ClassicGroupState.CompletingRebalance ? ErrorCode.RebalanceInProgress : ErrorCode.None;
    }

    /// <inheritdoc/>
    public override void OffsetsCommitted(ShardStep step, string memberId)
    {
        if (State == ClassicGroupState.CompletingRebalance || !Members.TryFind(memberId, out ClassicMember? member)) return;
        Rebalance.RenewSession(step, member);
    }

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch) => ErrorCode.None;

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetDelete() => IsEmpty || IsOfConsumers ? ErrorCode.None : ErrorCode.NonEmptyGroup;

    /// <inheritdoc/>
    public override ErrorCode CheckDelete() => IsEmpty ? ErrorCode.None : ErrorCode.NonEmptyGroup;

    /// <inheritdoc/>
    public override long? OffsetAgesSinceMs(long commitTimestampMs)
    {
        if (Type is null) return commitTimestampMs;
        if (IsEmpty) return StateSinceMs >= 0 ? StateSinceMs : commitTimestampMs;
        return _subscribedTopics is not null && State == ClassicGroupState.Stable ? commitTimestampMs : null;
    }

    /// <inheritdoc/>
    public override void WriteTombstones(ShardStep step) =>
        step.Write(CoordinatorRecord.Tombstone(new GroupMetadataKey { Group = GroupId }));

    /// <summary>Writes the record of a new group, before any member has joined.</summary>
    public void WriteCreated(ShardStep step)
    {
        StateSinceMs = step.WallClockMs;
        step.Write(ClassicGroupRecords.Created(this));
    }

    /// <summary>Writes the group with the members' current assignments, or with the given new ones.</summary>
    public void Write(ShardStep step, IReadOnlyDictionary<string, byte[]>? assignments = null) =>
        step.Write(ClassicGroupRecords.Of(this, Members.All, assignments));

    /// <summary>Writes the group with a static member replaced by one with another id; it is replaced when the record is applied.</summary>
    public void WriteReplaced(ShardStep step, ClassicMember old, ClassicMember successor)
    {
        _replacement = new StaticReplacement(old, successor);
        step.Write(ClassicGroupRecords.OfReplaced(this, old, successor));
    }

    /// <summary>Applies a group record: all of it while the log is loading, only the assignments when this shard wrote it itself.</summary>
    public void Apply(GroupMetadataValue value)
    {
        if (!Table.IsLoaded || (Members.Count == 0 && value.Members.Length > 0)) Restore(value);
        else if (value.Members.Length > 0) ApplyGeneration(value);
    }

    /// <summary>Replaces the group's state with that of a record.</summary>
    public void Restore(GroupMetadataValue value)
    {
        Forget();
        Type = value.ProtocolType.Length > 0 ? value.ProtocolType : null;
        Generation = value.Generation;
        ProtocolName = value.Protocol;
        State = value.Members.Length > 0 ? ClassicGroupState.Stable : ClassicGroupState.Empty;
        StateSinceMs = value.CurrentStateTimestamp;
        IsProvisional = value.Members.Length > 0 && StateSinceMs < 0;
        foreach (GroupMetadataValue.MemberMetadata stored in value.Members)
        {
            Members.Add(ClassicGroupRecords.Member(stored, value.Protocol ?? ""));
        }

        Members.SetLeader(value.Leader);
        _subscribedTopics = IsOfConsumers ? SubscribedTopics.Of(Members.All, ProtocolName) : null;
    }

    /// <inheritdoc/>
    public override void Loaded(ShardStep step)
    {
        foreach (ClassicMember member in Members.All) Rebalance.RenewSession(step, member);

        // group.max.size has been lowered: the members must rejoin, and the excess ones are rejected.
        if (Members.Count > Table.Settings.MaxSize) Rebalance.Prepare(step, $"{Members.Count} members exceed group.max.size");
        if (IsProvisional && State == ClassicGroupState.Stable) Rebalance.Prepare(step, "the group was downgraded to the classic protocol");
    }

    /// <inheritdoc/>
    public override void Unload(ShardStep step, ErrorCode error)
    {
        foreach (ClassicMember member in Members.All) Rebalance.FailPendingRequests(step, member, error, error);
        Forget();
    }

    /// <summary>Cancels every deadline of a group that is being removed from the table.</summary>
    public void Forget()
    {
        Rebalance.Cancel();
        Members.Clear();
    }

    /// <inheritdoc/>
    public override void SyncGroup(ShardStep step, GroupClient client, SyncGroupRequest request, Reply<SyncGroupResponse> reply) =>
        ClassicSync.Handle(this, step, request, reply);

    /// <inheritdoc/>
    public override void Heartbeat(ShardStep step, GroupClient client, HeartbeatRequest request, Reply<HeartbeatResponse> reply)
    {
        ErrorCode error = CheckMember(request.MemberId, request.GroupInstanceId);
        if (error == ErrorCode.None && request.GenerationId != Generation) error = ErrorCode.IllegalGeneration;
        if (error == ErrorCode.None && Members.TryFind(request.MemberId, out ClassicMember? member))
        {
            Rebalance.RenewSession(step, member);
            if (State == ClassicGroupState.PreparingRebalance) error = ErrorCode.RebalanceInProgress;
        }

        step.Respond(reply, new HeartbeatResponse { ErrorCode = error });
    }

    /// <inheritdoc/>
    public override void LeaveGroup(ShardStep step, GroupClient client, LeaveGroupRequest request, Reply<LeaveGroupResponse> reply) =>
        ClassicLeave.Handle(this, step, request, reply);

    /// <summary>
    /// Builds the DescribeGroups result. The protocol and the members' metadata are included only while the group is stable.
    /// </summary>
    public DescribeGroupsResponse.DescribedGroup Describe()
    {
        bool isStable = State == ClassicGroupState.Stable;
        return new DescribeGroupsResponse.DescribedGroup
        {
            GroupId = GroupId,
            GroupState = StateName,
            ProtocolType = ProtocolType,
            ProtocolData = isStable ? ProtocolName ?? "" : "",
            Members = Members.All.ToArray(member => new DescribeGroupsResponse.DescribedGroupMember
            {
                MemberId = member.MemberId,
                GroupInstanceId = member.InstanceId,
                ClientId = member.ClientId,
                ClientHost = member.ClientHost,
                MemberMetadata = isStable ? member.MetadataFor(ProtocolName) : [],
                MemberAssignment = member.Assignment,
            }),
        };
    }

    private void ApplyGeneration(GroupMetadataValue value)
    {
        foreach (GroupMetadataValue.MemberMetadata stored in value.Members)
        {
            if (_replacement is not null && _replacement.Successor.MemberId == stored.MemberId)
            {
                Members.Replace(_replacement.Old, _replacement.Successor);
            }

            if (Members.TryFind(stored.MemberId, out ClassicMember? member)) Members.Assign(member, stored.Assignment.ToArray());
        }

        _replacement = null;
        if (State != ClassicGroupState.CompletingRebalance || value.Generation != Generation) return;
        PreviousState = State;
        State = ClassicGroupState.Stable;
    }

    private sealed record StaticReplacement(ClassicMember Old, ClassicMember Successor);
}
