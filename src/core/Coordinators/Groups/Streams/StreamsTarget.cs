using KafkaCompatBroker.Coordinators.Groups.Streams.Assignors;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>Computes the target assignment of a streams group. Only changed targets are written.</summary>
internal static class StreamsTarget
{
    /// <summary>Assigns the tasks of a group as it stands in the log, when that has not been done for its epoch.</summary>
    public static void Update(StreamsGroups context, ShardStep step, StreamsGroup group)
    {
        if (group.IsEmpty || group.Topology is not { } topology || group.TargetEpoch >= group.Epoch) return;
        List<CoordinatorRecord> records = [];
        Compute(context, step, group, [.. group.Members], group.Resolve(topology), group.Epoch, records);
        foreach (CoordinatorRecord record in records) step.Write(record);
    }

    /// <returns>The new target assignment of each member, by member id.</returns>
    public static IReadOnlyDictionary<string, StreamsTasks> Compute(
        StreamsGroups context, ShardStep step, StreamsGroup group, StreamsMember[] members, ResolvedTopology topology, int epoch,
        List<CoordinatorRecord> records)
    {
        AssignmentConfigs configs = context.ConfigsOf(group.GroupId);
        IReadOnlyDictionary<string, StreamsTasks> targets = topology.IsReady
            ? context.Assignor.Assign(new StreamsAssignorGroup(
                members.ToArray(member => new StreamsAssignorMember(
                    member.MemberId, member.ProcessId, member.Tags, group.TargetOf(member), group.SoftState.OffsetsOf(member.MemberId))),
                topology.Parts, configs.StandbyReplicas, configs.RackTags))
            : members.ToDictionary(static member => member.MemberId, static _ => StreamsTasks.None);
        foreach (string memberId in members.Select(static member => member.MemberId).Order(StringComparer.Ordinal))
        {
            if (targets[memberId] != group.Target(memberId))
            {
                records.Add(StreamsRecords.Target(group.GroupId, memberId, targets[memberId]));
            }
        }

        records.Add(StreamsRecords.TargetEpoch(group.GroupId, epoch, step.WallClockMs));
        step.AddEffect(new RebalanceBegan(group.GroupId, epoch, "members, topology, topics or properties changed"));
        step.AddEffect(new RebalanceEnded(group.GroupId, epoch, members.Length));
        return targets;
    }
}
