using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// A group whose members run the tasks of a topology (KIP-1071). Everything here but <see cref="SoftState"/> is in the log and changes
/// only when records are applied.
/// </summary>
internal sealed class StreamsGroup(StreamsGroups context, string groupId)
    : ServerAssignedGroup<StreamsMember, StreamsTasks>(groupId, context.Timers)
{
    /// <summary>Protocol type of the members.</summary>
    public const string Type = "streams";

    private readonly Dictionary<(string Subtopology, int Partition), string> _owners = [];
    private (StreamsGroupTopologyValue Topology, long Offset, ResolvedTopology Resolved)? _resolved;

    /// <inheritdoc/>
    public override GroupKind Kind => GroupKind.Streams;

    /// <inheritdoc/>
    public override string ProtocolType => Type;

    /// <inheritdoc/>
    public override string StateName => this switch
    {
        { IsEmpty: true } => "Empty",
        _ when Topology is null || Topology.Epoch != Metadata.ValidatedTopologyEpoch => "NotReady",
        _ when Epoch > TargetEpoch => "Assigning",
        _ when Members.All(member => member.IsReconciledTo(TargetEpoch)) => "Stable",
        _ => "Reconciling",
    };

    /// <summary>The record with the group's epoch, and with what that was computed from.</summary>
    public StreamsGroupMetadataValue Metadata { get; private set; } = new() { Epoch = FirstEpoch };

    /// <summary>Null until a member has sent it.</summary>
    public StreamsGroupTopologyValue? Topology { get; private set; }

    /// <summary>State that members exchange through the coordinator; not in the log.</summary>
    public StreamsSoftState SoftState { get; } = new();

    /// <summary>The topology as resolved for the last heartbeat; null before the first.</summary>
    public ResolvedTopology? LastResolved => _resolved?.Resolved;

    public StreamsTasks TargetOf(StreamsMember member) => Target(member.MemberId, member.InstanceId) ?? StreamsTasks.None;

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
        foreach (StreamsMember other in Members)
        {
            if (other.ProcessId == member.ProcessId && other.MemberId != member.MemberId && other.Holds(task)) return true;
        }

        return false;
    }

    public void SetMetadata(StreamsGroupMetadataValue value)
    {
        Metadata = value;
        SetEpoch(value.Epoch, value.MetadataHash);
    }

    public void SetTopology(StreamsGroupTopologyValue? value)
    {
        AddBytes(GroupBytes.Of(value) - GroupBytes.Of(Topology));
        Topology = value;
    }

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => !IsEmpty && Topology?.ReaderOf(topic) is not null;

    /// <inheritdoc/>
    public override void WriteTombstones(ShardStep step)
    {
        List<CoordinatorRecord> records = [];
        foreach (StreamsMember member in Members) StreamsRecords.WriteMemberTombstones(records, GroupId, member.MemberId);
        records.Add(CoordinatorRecord.Tombstone(new StreamsGroupTargetAssignmentMetadataKey { GroupId = GroupId }));
        if (Topology is not null) records.Add(CoordinatorRecord.Tombstone(new StreamsGroupTopologyKey { GroupId = GroupId }));
        records.Add(CoordinatorRecord.Tombstone(new StreamsGroupMetadataKey { GroupId = GroupId }));
        foreach (CoordinatorRecord record in records) step.Write(record);
    }

    /// <inheritdoc/>
    public override void Loaded(ShardStep step)
    {
        foreach (StreamsMember member in Members)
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
        base.Unload(step, error);
        context.Delays.Cancel(GroupId);
    }

    protected override int? OwnedSinceEpoch(StreamsMember member, Uuid topicId, TopicPartition partition)
    {
        if (Topology?.ReaderOf(partition.Topic)?.SubtopologyId is not { } part) return null;
        return member.Assigned.Active.EpochOf(part, partition.Partition)
            ?? member.PendingRevocation.Active.EpochOf(part, partition.Partition);
    }

    protected override void MemberChanged(StreamsMember? before, StreamsMember? after)
    {
        base.MemberChanged(before, after);
        foreach (AssignedTask task in OwnedBy(before))
        {
            // While a compacted log is read, another member may have got the task already.
            if (IsFree(task, before!.MemberId)) _owners.Remove((task.Subtopology, task.Partition));
        }

        foreach (AssignedTask task in OwnedBy(after)) _owners[(task.Subtopology, task.Partition)] = after!.MemberId;
        if (after is null) SoftState.Forget(before!.MemberId, isLast: IsEmpty);
    }

    private static IEnumerable<AssignedTask> OwnedBy(StreamsMember? member) =>
        member?.Assigned.Active.All.Concat(member.PendingRevocation.Active.All) ?? [];
}
