using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.ShareGroupDescribeResponse;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>The share groups of a shard: their common state and their admin requests.</summary>
internal sealed class ShareGroups(GroupTable table) : GroupsOfKind<ShareGroup, ShareMember, PartitionsByTopic>(table)
{
    public IShareAssignor Assignor { get; } = new SimpleAssignor();

    /// <summary>How often members should send heartbeats.</summary>
    public int HeartbeatIntervalMs(string groupId) => Table.Config(groupId, "share.heartbeat.interval.ms",
        Table.Settings.ShareHeartbeatIntervalMs, Table.Settings.ShareMinHeartbeatIntervalMs, Table.Settings.ShareMaxHeartbeatIntervalMs);

    /// <summary>Minimum time between two target assignments (KIP-1263).</summary>
    public int AssignmentIntervalMs(string groupId) => Table.Config(groupId, "share.assignment.interval.ms",
        Table.Settings.ShareAssignmentIntervalMs, Table.Settings.ShareMinAssignmentIntervalMs, Table.Settings.ShareMaxAssignmentIntervalMs);

    /// <summary>Restarts a member's session timeout.</summary>
    public void RenewSession(ShardStep step, string groupId, string memberId) =>
        Timers.RenewSession(groupId, memberId, step.NowMs + Table.Config(groupId, "share.session.timeout.ms",
            Table.Settings.ShareSessionTimeoutMs, Table.Settings.ShareMinSessionTimeoutMs, Table.Settings.ShareMaxSessionTimeoutMs));

    /// <summary>Removes a member that has left or timed out.</summary>
    public void Remove(ShardStep step, ShareGroup group, ShareMember member)
    {
        ShareRecords.WriteMemberTombstones(step, group.GroupId, member.MemberId);
        IEnumerable<string> topics = group.Members.Where(other => other.MemberId != member.MemberId)
            .SelectMany(static other => other.TopicNames).Distinct(StringComparer.Ordinal);
        step.Write(ShareRecords.Epoch(group.GroupId, group.Epoch + 1, Hashes.OfGroup(topics, Table.Image)));
    }

    /// <summary>Describes one group; GROUP_ID_NOT_FOUND when there is none of that name, or one of another kind.</summary>
    public void Describe(ShardStep step, string groupId, Reply<DescribedGroup> reply) => step.Respond(reply, Find(groupId) is not { } group
        ? new DescribedGroup
        {
            GroupId = groupId,
            ErrorCode = ErrorCode.GroupIdNotFound,
            ErrorMessage = GroupError.NotFound(Table, groupId, ShareGroup.Type).Message,
        }
        : new DescribedGroup
        {
            GroupId = groupId,
            GroupState = group.StateName,
            GroupEpoch = group.Epoch,
            AssignmentEpoch = group.TargetEpoch,
            AssignorName = Assignor.Name,
            Members = group.Members.ToArray(member => Of(member, Table.Image)),
        });

    /// <summary>Returns the initialized partitions of a group.</summary>
    public void Partitions(ShardStep step, string groupId, Reply<SharePartitions> reply) =>
        step.Respond(reply, Find(groupId)?.Initialized() ?? SharePartitions.Refused(ErrorCode.GroupIdNotFound));

    /// <summary>
    /// Prepares the deletion of an empty group, and returns the partitions whose state must be deleted first. A group of another type has
    /// none.
    /// </summary>
    public void BeginDeletion(ShardStep step, string groupId, Reply<SharePartitions> reply) =>
        step.Respond(reply, Find(groupId)?.BeginDeletion(step) ?? new SharePartitions(ErrorCode.None, []));

    protected override ShareGroup Make(string groupId) => new(this, groupId);

    protected override void RemoveFailed(ShardStep step, ShareGroup group, ShareMember member)
    {
        step.AddEffect(new MemberFailed(group.GroupId, member.MemberId));
        Remove(step, group, member);
    }

    private static Member Of(ShareMember member, MetadataImage image) => new()
    {
        MemberId = member.MemberId,
        RackId = member.RackId,
        MemberEpoch = member.Epoch,
        ClientId = member.ClientId,
        ClientHost = member.ClientHost,
        SubscribedTopicNames = member.TopicNames,
        Assignment = new AssignmentData
        {
            TopicPartitions =
                member.Assigned.Topics.Where(topic => image.Topic(topic.Topic) is not null).ToArray(topic => new TopicPartitionsData
                {
                    TopicId = topic.Topic,
                    TopicName = image.Topic(topic.Topic)!.Name,
                    Partitions = topic.Partitions,
                }),
        },
    };
}
