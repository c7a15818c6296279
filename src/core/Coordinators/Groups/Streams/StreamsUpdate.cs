using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupHeartbeatResponse;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// The changes that one heartbeat makes to a streams group, in order: the topology, the group epoch, the target assignment, and the
/// member's current tasks.
/// </summary>
/// <param name="context">The groups of the shard.</param>
/// <param name="step">The step of the heartbeat.</param>
/// <param name="group">The group as it stands in the log.</param>
/// <param name="records">Records in the order in which they are written.</param>
/// <param name="before">The member before the heartbeat; an empty one when it is new.</param>
/// <param name="after">The member updated from the heartbeat.</param>
internal sealed class StreamsUpdate(
    StreamsGroups context, ShardStep step, StreamsGroup group, List<CoordinatorRecord> records, StreamsMember before, StreamsMember after)
{
    private int _epoch = group.Epoch;
    private StreamsGroupTopologyValue? _topology = group.Topology;

    public StreamsGroups Context => context;

    public StreamsGroup Group => group;

    public StreamsMember Before => before;

    /// <summary>The member as it will be.</summary>
    public StreamsMember After { get; private set; } = after;

    /// <summary>All members as they will be: a static member stands in the place of the one before it.</summary>
    public IEnumerable<StreamsMember> Members => group.Members
        .Where(member => member.MemberId != After.MemberId && (member.InstanceId is null || member.InstanceId != After.InstanceId))
        .Append(After);

    /// <summary>The group's topology, from <see cref="TryTakeTopology"/> on.</summary>
    public StreamsGroupTopologyValue Topology => _topology!;

    /// <summary>The topology resolved against the current metadata.</summary>
    public ResolvedTopology Resolved { get; private set; } = null!;

    /// <summary>The statuses for the response.</summary>
    public List<StatusData> Statuses { get; } = [];

    /// <summary>Records the member when it changed.</summary>
    public void WriteMember()
    {
        if (!After.SameMetadataAs(before)) records.Add(StreamsRecords.Member(group.GroupId, After));
    }

    /// <summary>The first member of a group brings its topology; the others must have the same one, or an older one.</summary>
    /// <returns>INVALID_REQUEST for another topology, STREAMS_INVALID_TOPOLOGY for one that can never run; null otherwise.</returns>
    public GroupError? TryTakeTopology(StreamsGroupHeartbeatRequest.TopologyData? given)
    {
        if (_topology is null)
        {
            if (given is null)
            {
                return new GroupError(ErrorCode.InvalidRequest, "The group has no topology; its members have to join again.");
            }

            _topology = StreamsTopology.Of(given);
            records.Add(StreamsRecords.Topology(group.GroupId, _topology));
        }
        else if (given is not null && given.Epoch >= _topology.Epoch && !_topology.IsSameAs(StreamsTopology.Of(given)))
        {
            return new GroupError(ErrorCode.InvalidRequest, "Topology updates are not supported yet.");
        }

        Resolved = group.Resolve(_topology);
        if (Resolved.Problem is { IsPermanent: true } problem) return new GroupError(ErrorCode.StreamsInvalidTopology, problem.Detail);
        if (After.TopologyEpoch < _topology.Epoch)
        {
            Statuses.Add(StreamsStatus.StaleTopology.With(
                $"The member's topology epoch {After.TopologyEpoch} is behind the group's topology epoch {_topology.Epoch}."));
        }

        return null;
    }

    /// <summary>Bumps the group epoch when anything that affects the assignment has changed.</summary>
    public void UpdateEpoch()
    {
        long hash = context.Hashes.OfGroup(Topology.RequiredTopics(), context.Table.Image);
        int validatedEpoch = Resolved.IsReady ? Topology.Epoch : -1;
        AssignmentConfigs configs = context.ConfigsOf(group.GroupId);

        // A static member that returns from another host must not trigger a rebalance.
        bool isSame = After.InstanceId is null ? After.SameMetadataAs(before) : After.SameAssignmentInputsAs(before);
        if (!before.IsNew && isSame && hash == group.MetadataHash
            && validatedEpoch == group.Metadata.ValidatedTopologyEpoch && configs.AreSameAs(group.Metadata.LastAssignmentConfigs))
        {
            return;
        }

        StreamsGroupMetadataValue metadata = group.Metadata.InEpoch(++_epoch);
        metadata.MetadataHash = hash;
        metadata.ValidatedTopologyEpoch = validatedEpoch;
        metadata.LastAssignmentConfigs = configs.ToRecord();
        records.Add(StreamsRecords.Group(group.GroupId, metadata));
    }

    /// <summary>Stores the task offsets that the member reports, for the tasks that exist.</summary>
    public void TakeOffsets(StreamsGroupHeartbeatRequest request)
    {
        if (request.TaskOffsets is null && request.TaskEndOffsets is null) return;
        TaskOffsets known = group.SoftState.OffsetsOf(After.MemberId);
        group.SoftState.SetOffsets(After.MemberId, new TaskOffsets(
            request.TaskOffsets is null ? known.Reached : Offsets(request.TaskOffsets),
            request.TaskEndOffsets is null ? known.Ends : Offsets(request.TaskEndOffsets)));
    }

    /// <summary>
    /// Recomputes the target assignment when the group epoch is ahead of it, unless the initial delay or the assignment interval has not
    /// elapsed (KIP-1263).
    /// </summary>
    /// <returns>The current assignment epoch and the member's target assignment.</returns>
    public (int Epoch, StreamsTasks Target) UpdateTarget()
    {
        int delayMs = context.InitialDelayMs(group.GroupId);
        if (group.IsEmpty && delayMs > 0) context.Delays.Begin(group.GroupId, step.NowMs + delayMs);
        if (context.Delays.Contains(group.GroupId))
        {
            Statuses.Add(StreamsStatus.AssignmentDelayed.With("Assignment delayed due to the configured initial rebalance delay."));
            return (group.TargetEpoch, StreamsTasks.None);
        }

        if (group.TargetEpoch >= _epoch) return (group.TargetEpoch, group.TargetOf(After));
        if (!group.MayAssign(step, context.AssignmentIntervalMs(group.GroupId)))
        {
            Statuses.Add(StreamsStatus.AssignmentDelayed.With("Assignment delayed due to the configured assignment interval."));
            return (group.TargetEpoch, group.TargetOf(After));
        }

        return (_epoch, StreamsTarget.Compute(context, step, group, [.. Members], Resolved, _epoch, records)[After.MemberId]);
    }

    /// <summary>Reconciles the member towards its target, and starts or cancels its revocation timeout.</summary>
    /// <returns>As <see cref="TaskReconciliation.TryStep"/>.</returns>
    public GroupError? Reconcile(int targetEpoch, StreamsTasks target, StreamsTasks? owned)
    {
        if (After.IsReconciledTo(targetEpoch)) return null;
        if (new TaskReconciliation(group, After, targetEpoch, target, owned).TryStep(out StreamsMember next) is { } error) return error;
        if (next.SameAssignmentAs(After)) return null;

        After = next;
        records.Add(StreamsRecords.Assignment(group.GroupId, After));
        if (After.State == StreamsMemberState.UnrevokedTasks)
        {
            context.Timers.AwaitRevocation(group.GroupId, After.MemberId, After.Epoch, step.NowMs + After.RebalanceTimeoutMs);
        }
        else
        {
            context.Timers.CancelRevocation(group.GroupId, After.MemberId);
        }
        return null;
    }

    private Dictionary<(string, int), long> Offsets(StreamsGroupHeartbeatRequest.TaskOffset[] offsets) => offsets
        .Where(task => Resolved.Parts.TryGetValue(task.SubtopologyId, out ResolvedSubtopology? part)
            && task.Partition >= 0 && task.Partition < part.TaskCount)
        .DistinctBy(static task => (task.SubtopologyId, task.Partition))
        .ToDictionary(static task => (task.SubtopologyId, task.Partition), static task => task.Offset);
}
