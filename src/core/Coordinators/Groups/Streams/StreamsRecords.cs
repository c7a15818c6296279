using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>The records of streams groups, from and to their values, which all have only version 0.</summary>
internal static class StreamsRecords
{
    public static CoordinatorRecord Group(string groupId, StreamsGroupMetadataValue value) =>
        new(new StreamsGroupMetadataKey { GroupId = groupId }, value);

    /// <summary>The same in another epoch.</summary>
    public static StreamsGroupMetadataValue InEpoch(this StreamsGroupMetadataValue value, int epoch) => new()
    {
        Epoch = epoch,
        MetadataHash = value.MetadataHash,
        ValidatedTopologyEpoch = value.ValidatedTopologyEpoch,
        LastAssignmentConfigs = value.LastAssignmentConfigs,
        StoredDescriptionTopologyEpoch = value.StoredDescriptionTopologyEpoch,
        FailedDescriptionTopologyEpoch = value.FailedDescriptionTopologyEpoch,
    };

    public static CoordinatorRecord Topology(string groupId, StreamsGroupTopologyValue value) =>
        new(new StreamsGroupTopologyKey { GroupId = groupId }, value);

    /// <param name="timestampMs">Wall-clock time at which the target was computed; 0 lets the next one be computed at once.</param>
    public static CoordinatorRecord TargetEpoch(string groupId, int epoch, long timestampMs) => new(
        new StreamsGroupTargetAssignmentMetadataKey { GroupId = groupId },
        new StreamsGroupTargetAssignmentMetadataValue { AssignmentEpoch = epoch, AssignmentTimestamp = timestampMs });

    public static CoordinatorRecord Member(string groupId, StreamsMember member) => new(
        new StreamsGroupMemberMetadataKey { GroupId = groupId, MemberId = member.MemberId },
        new StreamsGroupMemberMetadataValue
        {
            InstanceId = member.InstanceId,
            RackId = member.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            TopologyEpoch = member.TopologyEpoch,
            ProcessId = member.ProcessId,
            UserEndpoint = member.Endpoint is { } endpoint ? new() { Host = endpoint.Host, Port = endpoint.Port } : null,
            ClientTags = member.Tags.All.ToArray(static tag => new StreamsGroupMemberMetadataValue.KeyValue
            {
                Key = tag.Key,
                Value = tag.Value,
            }),
        });

    public static StreamsMember With(this StreamsMember member, StreamsGroupMemberMetadataValue value) => member with
    {
        InstanceId = value.InstanceId,
        RackId = value.RackId,
        ClientId = value.ClientId,
        ClientHost = value.ClientHost,
        RebalanceTimeoutMs = value.RebalanceTimeoutMs,
        TopologyEpoch = value.TopologyEpoch,
        ProcessId = value.ProcessId,
        Endpoint = value.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port) : null,
        Tags = ClientTags.Of(value.ClientTags.Select(static tag => (tag.Key, tag.Value))),
    };

    public static CoordinatorRecord Target(string groupId, string memberId, StreamsTasks target) => new(
        new StreamsGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId },
        new StreamsGroupTargetAssignmentMemberValue
        {
            ActiveTasks = TargetTasks(target.Active),
            StandbyTasks = TargetTasks(target.Standby),
            WarmupTasks = TargetTasks(target.Warmup),
        });

    public static StreamsTasks Tasks(StreamsGroupTargetAssignmentMemberValue value) =>
        new(Tasks(value.ActiveTasks), Tasks(value.StandbyTasks), Tasks(value.WarmupTasks));

    public static CoordinatorRecord Assignment(string groupId, StreamsMember member) => new(
        new StreamsGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = member.MemberId },
        new StreamsGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = member.Epoch,
            PreviousMemberEpoch = member.PreviousEpoch,
            State = (sbyte)member.State,
            ActiveTasks = CurrentTasks(member.Assigned.Active, hasEpochs: true),
            StandbyTasks = CurrentTasks(member.Assigned.Standby),
            WarmupTasks = CurrentTasks(member.Assigned.Warmup),
            ActiveTasksPendingRevocation = CurrentTasks(member.PendingRevocation.Active, hasEpochs: true),
            StandbyTasksPendingRevocation = CurrentTasks(member.PendingRevocation.Standby),
            WarmupTasksPendingRevocation = CurrentTasks(member.PendingRevocation.Warmup),
        });

    public static StreamsMember With(this StreamsMember member, StreamsGroupCurrentMemberAssignmentValue value) => member with
    {
        Epoch = value.MemberEpoch,
        PreviousEpoch = value.PreviousMemberEpoch,
        State = Enum.IsDefined((StreamsMemberState)value.State) ? (StreamsMemberState)value.State : StreamsMemberState.Unknown,
        Assigned = new StreamsTasks(
            Tasks(value.ActiveTasks, value.MemberEpoch), Tasks(value.StandbyTasks, null), Tasks(value.WarmupTasks, null)),
        PendingRevocation = new StreamsTasks(
            Tasks(value.ActiveTasksPendingRevocation, value.MemberEpoch), Tasks(value.StandbyTasksPendingRevocation, null),
            Tasks(value.WarmupTasksPendingRevocation, null)),
    };

    /// <summary>Writes the tombstones of a member: its assignments first, its metadata last.</summary>
    public static void WriteMemberTombstones(ICollection<CoordinatorRecord> records, string groupId, string memberId)
    {
        records.Add(CoordinatorRecord.Tombstone(new StreamsGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = memberId }));
        records.Add(CoordinatorRecord.Tombstone(new StreamsGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId }));
        records.Add(CoordinatorRecord.Tombstone(new StreamsGroupMemberMetadataKey { GroupId = groupId, MemberId = memberId }));
    }

    private static StreamsGroupTargetAssignmentMemberValue.TaskIds[] TargetTasks(TaskSet tasks) =>
        tasks.BySubtopology().ToArray(static part => new StreamsGroupTargetAssignmentMemberValue.TaskIds
        {
            SubtopologyId = part.Subtopology,
            Partitions = part.Tasks.ToArray(static task => task.Partition),
        });

    private static TaskSet Tasks(StreamsGroupTargetAssignmentMemberValue.TaskIds[] tasks) => TaskSet.Of(tasks.SelectMany(static part =>
        part.Partitions.Select(partition => new AssignedTask(part.SubtopologyId, partition))));

    private static StreamsGroupCurrentMemberAssignmentValue.TaskIds[] CurrentTasks(TaskSet tasks, bool hasEpochs = false) =>
        tasks.BySubtopology().ToArray(part => new StreamsGroupCurrentMemberAssignmentValue.TaskIds
        {
            SubtopologyId = part.Subtopology,
            Partitions = part.Tasks.ToArray(static task => task.Partition),
            AssignmentEpochs = hasEpochs ? part.Tasks.ToArray(static task => task.Epoch) : null,
        });

    /// <param name="memberEpoch">Before 4.3 tasks had no epochs of their own: they count as assigned in the member's. Null for tasks that
    /// never have one.</param>
    private static TaskSet Tasks(StreamsGroupCurrentMemberAssignmentValue.TaskIds[] tasks, int? memberEpoch) =>
        TaskSet.Of(tasks.SelectMany(part => part.Partitions.Select((partition, index) => new AssignedTask(
            part.SubtopologyId, partition,
            memberEpoch is null ? 0 : part.AssignmentEpochs is { } epochs && index < epochs.Length ? epochs[index] : memberEpoch.Value))));
}
