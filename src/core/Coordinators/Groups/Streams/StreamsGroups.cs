using System.Globalization;
using KafkaCompatBroker.Coordinators.Groups.Streams.Assignors;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>The state that the streams groups of a shard share. None of it is persisted.</summary>
internal sealed class StreamsGroups : GroupsOfKind<StreamsGroup, StreamsMember, StreamsTasks>
{
    public StreamsGroups(GroupTable table)
        : base(table)
    {
        Delays = new InitialDelays(table.Deadlines, (step, groupId) =>
        {
            if (Find(groupId) is { } group) StreamsTarget.Update(this, step, group);
        });
    }

    public InitialDelays Delays { get; }

    public IStreamsAssignor Assignor { get; } = new StickyTaskAssignor();

    /// <summary>How often members should send heartbeats.</summary>
    public int HeartbeatIntervalMs(string groupId) => Table.Config(groupId, "streams.heartbeat.interval.ms",
        Table.Settings.StreamsHeartbeatIntervalMs, Table.Settings.StreamsMinHeartbeatIntervalMs,
        Table.Settings.StreamsMaxHeartbeatIntervalMs);

    /// <summary>Minimum time between two target assignments (KIP-1263).</summary>
    public int AssignmentIntervalMs(string groupId) => Table.Config(groupId, "streams.assignment.interval.ms",
        Table.Settings.StreamsAssignmentIntervalMs, Table.Settings.StreamsMinAssignmentIntervalMs,
        Table.Settings.StreamsMaxAssignmentIntervalMs);

    /// <summary>How long the first rebalance of an empty group waits for more members.</summary>
    public int InitialDelayMs(string groupId) => Table.Config(groupId, "streams.initial.rebalance.delay.ms",
        Table.Settings.StreamsInitialRebalanceDelayMs, 0, int.MaxValue);

    /// <summary>How often members should report their task offsets.</summary>
    public int TaskOffsetIntervalMs(string groupId) => Table.Config(groupId, "streams.task.offset.interval.ms",
        Table.Settings.StreamsTaskOffsetIntervalMs, Table.Settings.StreamsMinTaskOffsetIntervalMs, int.MaxValue);

    /// <summary>The maximum lag, in records, at which a task's state counts as caught up.</summary>
    public long AcceptableRecoveryLag(string groupId) =>
        long.TryParse(Text(groupId, "streams.acceptable.recovery.lag"), NumberStyles.Integer, CultureInfo.InvariantCulture, out long lag)
            ? lag : Table.Settings.StreamsAcceptableRecoveryLag;

    /// <summary>The configs on which the assignment depends; changing them triggers a new assignment.</summary>
    public AssignmentConfigs ConfigsOf(string groupId) => new(
        Table.Config(groupId, "streams.num.standby.replicas",
            Table.Settings.StreamsStandbyReplicas, 0, Table.Settings.StreamsMaxStandbyReplicas),
        Text(groupId, "streams.rack.aware.assignment.tags") is { } tags
            ? tags.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : Table.Settings.StreamsRackTags);

    /// <summary>Restarts a member's session timeout.</summary>
    public void RenewSession(ShardStep step, string groupId, string memberId) =>
        Timers.RenewSession(groupId, memberId, step.NowMs + Table.Config(groupId, "streams.session.timeout.ms",
            Table.Settings.StreamsSessionTimeoutMs, Table.Settings.StreamsMinSessionTimeoutMs,
            Table.Settings.StreamsMaxSessionTimeoutMs));

    /// <summary>Removes a member that has left or timed out.</summary>
    public void Remove(ShardStep step, StreamsGroup group, StreamsMember member)
    {
        Timers.Leave(group.GroupId, member.MemberId);
        List<CoordinatorRecord> records = [];
        StreamsRecords.WriteMemberTombstones(records, group.GroupId, member.MemberId);
        records.Add(StreamsRecords.Group(group.GroupId, group.Metadata.InEpoch(group.Epoch + 1)));

        // The group is now empty: nothing is left to assign, and the next member need not wait for the assignment interval.
        if (group.Members.Count == 1) records.Add(StreamsRecords.TargetEpoch(group.GroupId, group.TargetEpoch, 0));
        foreach (CoordinatorRecord record in records) step.Write(record);
    }

    protected override StreamsGroup Make(string groupId) => new(this, groupId);

    protected override void RemoveFailed(ShardStep step, StreamsGroup group, StreamsMember member)
    {
        step.AddEffect(new MemberFailed(group.GroupId, member.MemberId));
        Remove(step, group, member);
    }

    private string? Text(string groupId, string name) =>
        Table.Image.ConfigsOf(new ConfigResource(ConfigResourceType.Group, groupId)).GetValueOrDefault(name);
}
