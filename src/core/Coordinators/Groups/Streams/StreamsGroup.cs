using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// A group whose members run the tasks of a topology (KIP-1071). Everything here but <see cref="SoftState"/> is in the log and changes
/// only when records are applied.
/// </summary>
internal sealed class StreamsGroup(StreamsGroups context, string groupId) : Group(groupId)
{
    /// <summary>Protocol type of the members.</summary>
    public const string Type = "streams";

    /// <summary>The first version of OffsetCommit with a member epoch (KIP-848).</summary>
    private const short FirstCommitVersionWithEpoch = 9;

    private readonly Dictionary<string, StreamsMember> _members = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _staticMembers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, StreamsTasks> _targets = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Subtopology, int Partition), string> _owners = [];
    private (StreamsGroupTopologyValue Topology, long Offset, ResolvedTopology Resolved)? _resolved;

    /// <inheritdoc/>
    public override GroupKind Kind => GroupKind.Streams;

    /// <inheritdoc/>
    public override string ProtocolType => Type;

    /// <inheritdoc/>
    public override int MemberCount => _members.Count;

    /// <inheritdoc/>
    public override bool IsEmpty => _members.Count == 0;

    /// <inheritdoc/>
    public override string StateName => this switch
    {
        { IsEmpty: true } => "Empty",
        _ when Topology is null || Topology.Epoch != Metadata.ValidatedTopologyEpoch => "NotReady",
        _ when Metadata.Epoch > TargetEpoch => "Assigning",
        _ when _members.Values.All(member => member.IsReconciledTo(TargetEpoch)) => "Stable",
        _ => "Reconciling",
    };

    /// <summary>The group's epoch, and what it was computed from.</summary>
    public StreamsGroupMetadataValue Metadata { get; private set; } = new() { Epoch = ConsumerGroup.FirstEpoch };

    /// <summary>Null until a member has sent it.</summary>
    public StreamsGroupTopologyValue? Topology { get; private set; }

    /// <summary>Epoch for which the target assignment was computed.</summary>
    public int TargetEpoch { get; private set; } = ConsumerGroup.FirstEpoch;

    /// <summary>Wall-clock time at which the target assignment was computed; 0 lets the next one be computed at once.</summary>
    public long TargetTimestampMs { get; private set; }

    public IReadOnlyDictionary<string, StreamsMember> Members => _members;

    /// <summary>State that members exchange through the coordinator; not in the log.</summary>
    public StreamsSoftState SoftState { get; } = new();

    /// <summary>The topology as resolved for the last heartbeat; null before the first.</summary>
    public ResolvedTopology? LastResolved => _resolved?.Resolved;

    public StreamsMember? Member(string memberId) => _members.GetValueOrDefault(memberId);

    public StreamsMember? StaticMember(string? instanceId) =>
        instanceId is not null && _staticMembers.TryGetValue(instanceId, out string? memberId)
            ? _members.GetValueOrDefault(memberId) : null;

    internal override bool Knows(string memberId, string? instanceId) => (Member(memberId) ?? StaticMember(instanceId)) is not null;

    /// <summary>A member's target assignment; null when it has none yet.</summary>
    public StreamsTasks? Target(string memberId) => _targets.GetValueOrDefault(memberId);

    /// <summary>A member's target assignment. A new static member gets that of its predecessor.</summary>
    public StreamsTasks TargetOf(StreamsMember member) =>
        Target(StaticMember(member.InstanceId)?.MemberId ?? member.MemberId) ?? StreamsTasks.None;

    /// <summary>Resolves a topology against the current metadata.</summary>
    public ResolvedTopology Resolve(StreamsGroupTopologyValue topology)
    {
        long offset = context.Table.Image.Offset;
        if (_resolved is { } known && ReferenceEquals(known.Topology, topology) && known.Offset == offset) return known.Resolved;
        ResolvedTopology resolved = TopologyResolver.Resolve(topology, context.Table.Image);
        _resolved = (topology, offset, resolved);
        return resolved;
    }

    /// <summary>True when no other member has the task as active or pending revocation.</summary>
    public bool IsFree(AssignedTask task, string memberId) =>
        !_owners.TryGetValue((task.Subtopology, task.Partition), out string? owner) || owner == memberId;

    /// <summary>True when another member of the same process has the task in whatever role: they would need the same files.</summary>
    public bool IsHeldInSameProcess(AssignedTask task, StreamsMember member)
    {
        foreach (StreamsMember other in _members.Values)
        {
            if (other.ProcessId == member.ProcessId && other.MemberId != member.MemberId && other.Holds(task)) return true;
        }

        return false;
    }

    public void SetMetadata(StreamsGroupMetadataValue value) => Metadata = value;

    public void SetTopology(StreamsGroupTopologyValue? value)
    {
        AddBytes(GroupBytes.Of(value) - GroupBytes.Of(Topology));
        Topology = value;
    }

    public void SetTargetEpoch(int epoch, long timestampMs)
    {
        TargetEpoch = epoch;
        TargetTimestampMs = timestampMs;
    }

    public void SetTarget(string memberId, StreamsTasks target) => _targets[memberId] = target;

    public void RemoveTarget(string memberId) => _targets.Remove(memberId);

    /// <summary>Adds a member, or replaces the one with the same id.</summary>
    public void Put(StreamsMember member)
    {
        if (_members.TryGetValue(member.MemberId, out StreamsMember? old)) Forget(old);
        _members[member.MemberId] = member;
        AddBytes(GroupBytes.Of(member));
        if (member.InstanceId is not null) _staticMembers[member.InstanceId] = member.MemberId;
        foreach (AssignedTask task in member.Assigned.Active.All.Concat(member.PendingRevocation.Active.All))
        {
            _owners[(task.Subtopology, task.Partition)] = member.MemberId;
        }
    }

    public void Remove(string memberId)
    {
        if (!_members.Remove(memberId, out StreamsMember? member)) return;
        Forget(member);
        SoftState.Forget(memberId, isLast: IsEmpty);
    }

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => !IsEmpty && Topology?.ReaderOf(topic) is not null;

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetCommit(
        string memberId, string? instanceId, int generationOrEpoch, bool isTransactional, short apiVersion)
    {
        if (generationOrEpoch < 0 && IsEmpty) return ErrorCode.None;
        // A producer that does not know the member epoch is fenced by its producer epoch instead.
        if (isTransactional && generationOrEpoch == -1 && memberId.Length == 0 && instanceId is null) return ErrorCode.None;
        if (Member(memberId) is not { } member) return ErrorCode.UnknownMemberId;
        if (!isTransactional && apiVersion < FirstCommitVersionWithEpoch) return ErrorCode.UnsupportedVersion;
        return generationOrEpoch > member.Epoch ? ErrorCode.StaleMemberEpoch : ErrorCode.None;
    }

    /// <summary>An older epoch is still valid for tasks that the member has owned since that epoch (KIP-1251).</summary>
    public override ErrorCode CheckOffsetCommitOf(string memberId, int generationOrEpoch, Uuid topicId, TopicPartition partition)
    {
        // Commits to an empty group, and those of a producer without a member epoch, have no member and are accepted.
        if (Member(memberId) is not { } member || generationOrEpoch == member.Epoch) return ErrorCode.None;
        if (Topology?.ReaderOf(partition.Topic)?.SubtopologyId is not { } part) return ErrorCode.StaleMemberEpoch;
        int? since = member.Assigned.Active.EpochOf(part, partition.Partition)
            ?? member.PendingRevocation.Active.EpochOf(part, partition.Partition);
        return since is null || generationOrEpoch < since ? ErrorCode.StaleMemberEpoch : ErrorCode.None;
    }

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch) =>
        memberId is null && memberEpoch < 0 ? ErrorCode.None
        : Member(memberId ?? "") is not { } member ? ErrorCode.UnknownMemberId
        : memberEpoch == member.Epoch ? ErrorCode.None
        : ErrorCode.StaleMemberEpoch;

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetDelete() => ErrorCode.None;

    /// <inheritdoc/>
    public override ErrorCode CheckDelete() => IsEmpty ? ErrorCode.None : ErrorCode.NonEmptyGroup;

    /// <inheritdoc/>
    public override long? OffsetAgesSinceMs(long commitTimestampMs) => commitTimestampMs;

    /// <inheritdoc/>
    public override void WriteTombstones(ShardStep step)
    {
        List<CoordinatorRecord> records = [];
        foreach (string memberId in _members.Keys) StreamsRecords.WriteMemberTombstones(records, GroupId, memberId);
        records.Add(CoordinatorRecord.Tombstone(new StreamsGroupTargetAssignmentMetadataKey { GroupId = GroupId }));
        if (Topology is not null) records.Add(CoordinatorRecord.Tombstone(new StreamsGroupTopologyKey { GroupId = GroupId }));
        records.Add(CoordinatorRecord.Tombstone(new StreamsGroupMetadataKey { GroupId = GroupId }));
        foreach (CoordinatorRecord record in records) step.Write(record);
    }

    /// <inheritdoc/>
    public override void Loaded(ShardStep step)
    {
        foreach (StreamsMember member in _members.Values)
        {
            context.RenewSession(step, GroupId, member.MemberId);
            if (member.State == StreamsMemberState.UnrevokedTasks)
            {
                context.Timers.AwaitRevocation(GroupId, member.MemberId, member.Epoch, step.NowMs + member.RebalanceTimeoutMs);
            }
        }
    }

    /// <inheritdoc/>
    public override void Unload(ShardStep step, ErrorCode error)
    {
        foreach (string memberId in _members.Keys) context.Timers.Cancel(GroupId, memberId);
        context.Delays.Cancel(GroupId);
    }

    private void Forget(StreamsMember member)
    {
        AddBytes(-GroupBytes.Of(member));
        if (member.InstanceId is not null && _staticMembers.GetValueOrDefault(member.InstanceId) == member.MemberId)
        {
            _staticMembers.Remove(member.InstanceId);
        }

        // While a compacted log is read, another member may have got the task already.
        foreach (AssignedTask task in member.Assigned.Active.All.Concat(member.PendingRevocation.Active.All))
        {
            if (_owners.GetValueOrDefault((task.Subtopology, task.Partition)) == member.MemberId)
            {
                _owners.Remove((task.Subtopology, task.Partition));
            }
        }
    }
}
