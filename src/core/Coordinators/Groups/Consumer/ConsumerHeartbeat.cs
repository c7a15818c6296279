using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Handles ConsumerGroupHeartbeat, with which a member joins, renews its session, reports its owned partitions, changes its subscription or
/// leaves (KIP-848).
/// </summary>
internal static class ConsumerHeartbeat
{
    private const string ProtocolName = "consumer";

    public static void Run(
        ConsumerGroupContext context, ShardStep step, GroupClient client, ConsumerGroupHeartbeatRequest request,
        Reply<ConsumerGroupHeartbeatResponse> reply)
    {
        GroupError? error = context.Table.Settings.RebalanceProtocols.Contains(ProtocolName)
            ? HeartbeatChecks.Request(request, client.ApiVersion, context.AssignorNames)
            : new GroupError(ErrorCode.UnsupportedVersion, "This broker does not serve the consumer protocol.");
        ConsumerGroupHeartbeatResponse? response = null;
        if (error is null)
        {
            error = request.MemberEpoch < 0
                ? TryLeave(context, step, request, out response) : TryHeartbeat(context, step, client, request, out response);
        }

        step.Respond(reply, response ?? new ConsumerGroupHeartbeatResponse { ErrorCode = error!.Code, ErrorMessage = error.Message });
    }

    private static GroupError? TryHeartbeat(
        ConsumerGroupContext context, ShardStep step, GroupClient client, ConsumerGroupHeartbeatRequest request,
        out ConsumerGroupHeartbeatResponse? response)
    {
        response = null;
        List<CoordinatorRecord> records = [];
        bool isJoining = request.MemberEpoch == 0;
        if (GroupUpgrade.TryGetOrCreate(context, step, request.GroupId, isJoining, records, out ConsumerGroup group) is { } refused)
        {
            return refused;
        }

        if (group.CheckRoom(request.MemberId, request.InstanceId, context.Table.Settings.ConsumerMaxSize) is { } full) return full;

        string memberId = request.MemberId.Length > 0 ? request.MemberId : context.Table.NewId().ToString();
        PartitionsByTopic? owned = request.TopicPartitions is null ? null
            : PartitionsByTopic.Of(request.TopicPartitions.Select(static topic => (topic.TopicId, (IEnumerable<int>)topic.Partitions)));
        if (TryFindMember(group, memberId, request, owned, records, out ConsumerMember before) is { } unknown) return unknown;

        MemberUpdate update = new(context, step, group, records, before, before with
        {
            InstanceId = request.InstanceId ?? before.InstanceId,
            RackId = request.RackId ?? before.RackId,
            RebalanceTimeoutMs = request.RebalanceTimeoutMs != -1 ? request.RebalanceTimeoutMs : before.RebalanceTimeoutMs,
            Assignor = request.ServerAssignor ?? before.Assignor,
            TopicNames = request.SubscribedTopicNames is null ? before.TopicNames : ConsumerMember.Normalize(request.SubscribedTopicNames),
            TopicRegex = request.SubscribedTopicRegex ?? before.TopicRegex,
            ClientId = client.ClientId,
            ClientHost = client.ClientHost,
            Classic = null,
        })
        {
            MaySee = client.MaySee,
        };
        bool hasNewNames = update.WriteMember();
        if (RegexSubscription.TryUpdate(update, out RegexChange regex) is { } invalid) return invalid;
        update.UpdateEpoch(hasNewNames || regex == RegexChange.Resolved || update.HasPreferredAssignorChanged());
        (int targetEpoch, PartitionsByTopic target) = TargetAssignment.Update(update);
        if (update.Reconcile(targetEpoch, target, hasNewNames || regex != RegexChange.None, owned) is { } fenced) return fenced;

        context.Timers.RenewSession(group.GroupId, memberId, step.NowMs + context.SessionTimeoutMs(group.GroupId));
        update.Commit();

        // A full request comes from a member that may not know its assignment.
        bool isFull = request.RebalanceTimeoutMs != -1
            && (request.SubscribedTopicNames is not null || request.SubscribedTopicRegex is not null)
            && request.TopicPartitions is not null;
        response = new ConsumerGroupHeartbeatResponse
        {
            MemberId = memberId,
            MemberEpoch = update.After.Epoch,
            HeartbeatIntervalMs = context.HeartbeatIntervalMs(group.GroupId),
            Assignment = isJoining || isFull || !update.After.Assigned.SameAs(before.Assigned) ? Assignment(update.After) : null,
        };
        return null;
    }

    /// <summary>Finds the member, creates a new one, or replaces a static member that has left temporarily.</summary>
    private static GroupError? TryFindMember(
        ConsumerGroup group, string memberId, ConsumerGroupHeartbeatRequest request, PartitionsByTopic? owned,
        List<CoordinatorRecord> records, out ConsumerMember member)
    {
        if (request.MemberEpoch != 0)
        {
            return group.TryIdentify(memberId, request.InstanceId, out member) ?? HeartbeatChecks.Epoch(member, request.MemberEpoch, owned);
        }

        member = group.Member(memberId) ?? new ConsumerMember(memberId);
        if (group.StaticMember(request.InstanceId) is not { } current) return null;
        if (!current.IsClassic && current.Epoch != GroupMember.StaticLeaveEpoch)
        {
            // The same member joins again when the response to its join was lost.
            return current.MemberId == memberId ? null : GroupError.UnreleasedInstance(memberId, current);
        }

        member = StaticReplacement.Write(group, current, memberId, records);
        return null;
    }

    private static GroupError? TryLeave(
        ConsumerGroupContext context, ShardStep step, ConsumerGroupHeartbeatRequest request, out ConsumerGroupHeartbeatResponse? response)
    {
        response = null;
        if (context.Find(request.GroupId) is not { } group) return GroupError.NotFound(context.Table, request.GroupId, "consumer");
        if (group.TryIdentify(request.MemberId, request.InstanceId, out ConsumerMember member) is { } unknown) return unknown;

        if (request.MemberEpoch == GroupMember.StaticLeaveEpoch)
        {
            // The member keeps its partitions until its session expires. Its replacement may have any epoch, so the assignment epochs are
            // reset.
            step.Write(ConsumerGroupRecords.Assignment(group.GroupId, member with
            {
                Epoch = GroupMember.StaticLeaveEpoch,
                Assigned = member.Assigned.At(0),
                PendingRevocation = OwnedPartitions.None,
            }));
        }
        else
        {
            MemberRemoval.Fence(context, step, group, [member]);
        }

        response = new ConsumerGroupHeartbeatResponse { MemberId = member.MemberId, MemberEpoch = request.MemberEpoch };
        return null;
    }

    private static ConsumerGroupHeartbeatResponse.AssignmentData Assignment(ConsumerMember member) => new()
    {
        TopicPartitions = member.Assigned.ByTopic().ToArray(static topic => new ConsumerGroupHeartbeatResponse.TopicPartitionsData
        {
            TopicId = topic.Topic,
            Partitions = topic.Partitions.ToArray(static partition => partition.Partition),
        }),
    };
}
