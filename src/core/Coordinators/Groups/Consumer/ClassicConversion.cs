using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Builds a consumer group from a classic group in any state. Every partition that a member may still be reading gets exactly one owner,
/// and a new target assignment is due unless the last classic assignment is final and complete.
/// </summary>
internal static class ClassicConversion
{
    private const string Malformed = "the embedded consumer protocol is malformed";

    // A custom assignor's assignments carry user data, which the upgrade would lose. Operators search for this text.
    private const string UnsupportedAssignor =
        "an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor before re-attempting "
        + "the upgrade";

    /// <param name="group">An empty group, which receives the members, the target assignment and the epochs.</param>
    /// <returns>Why the group cannot be converted; null on success.</returns>
    public static string? TryConvert(ConsumerGroupContext context, ClassicGroup classic, ConsumerGroup group)
    {
        MetadataImage image = context.Table.Image;

        // A group in its first rebalance has generation 0, but epoch 0 means that a member is joining.
        int epoch = Math.Max(classic.Generation, 1);
        bool isOutdated = classic.State != ClassicGroupState.Stable || classic.IsProvisional;
        List<(ConsumerMember Member, PartitionsByTopic Reported)> converted = [];
        foreach (ClassicMember member in classic.Members.All)
        {
            ClassicMembership.Offer[] offers = Offers(member, classic.ProtocolName);
            if (ConsumerMessages.ReadSubscription(offers[0].Metadata) is not { } subscription) return Malformed;
            if (ConsumerMessages.ReadAssignment(member.Assignment) is not { } assignment) return Malformed;
            if (assignment.UserData is { IsEmpty: false }) return UnsupportedAssignor;

            PartitionsByTopic assigned = ConsumerProtocol.Resolve(
                assignment.AssignedPartitions.Select(static topic => (topic.Topic, topic.Partitions)), image);
            ConsumerMember added = Member(member, offers, subscription, epoch) with { Assigned = Unowned(group, assigned, epoch) };

            // The leader has given a partition to two members. The second one must rejoin to lose it.
            isOutdated |= !added.Assigned.Covers(assigned);
            group.Put(added);
            group.SetTarget(added.MemberId, PartitionsByTopic.Of(added.Assigned.All.Select(static each => (each.Topic, each.Partition))));
            converted.Add((added, ConsumerProtocol.Resolve(
                subscription.OwnedPartitions.Select(static topic => (topic.Topic, topic.Partitions)), image)));
        }

        HashSet<string> topics = group.SubscribedTopics();
        isOutdated |= topics.Select(image.Topic).OfType<TopicImage>()
            .Any(topic => Enumerable.Range(0, topic.Partitions.Length).Any(index => group.IsFree(topic.Id, index)));

        // In a cooperative rebalance, a moving partition is in no assignment, but its last owner reads it until it has revoked it.
        // Reports come second, because a static member that missed a rebalance still reports partitions that others now have.
        foreach ((ConsumerMember member, PartitionsByTopic reported) in converted)
        {
            OwnedPartitions moving = Unowned(group, reported, epoch);
            if (!moving.IsEmpty) group.Put(member with { State = MemberState.UnrevokedPartitions, PendingRevocation = moving });
        }

        group.SetEpoch(isOutdated ? epoch + 1 : epoch, context.Hashes.OfGroup(topics, image));
        group.SetTargetEpoch(epoch, 0);
        return null;
    }

    /// <summary>
    /// The selected protocol comes first, because the member's SyncGroup names it and is checked against the first. A member that joined
    /// during the current rebalance may not offer it.
    /// </summary>
    private static ClassicMembership.Offer[] Offers(ClassicMember member, string? selected) => member.Protocols
        .OrderBy(offer => offer.Name != selected).ToArray(static offer => new ClassicMembership.Offer(offer.Name, offer.Metadata));

    private static OwnedPartitions Unowned(ConsumerGroup owners, PartitionsByTopic partitions, int epoch) => OwnedPartitions.Of(
        from topic in partitions.Topics
        from index in topic.Partitions
        where owners.IsFree(topic.Topic, index)
        select new AssignedPartition(topic.Topic, index, epoch));

    private static ConsumerMember Member(
        ClassicMember member, ClassicMembership.Offer[] offers, ConsumerProtocolSubscription subscription, int epoch) =>
        new(member.MemberId)
        {
            Epoch = epoch,
            PreviousEpoch = epoch,
            InstanceId = member.InstanceId,
            RackId = string.IsNullOrEmpty(subscription.RackId) ? null : subscription.RackId,
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            TopicNames = ConsumerMember.Normalize(subscription.Topics),
            Classic = new ClassicMembership(member.SessionTimeoutMs, offers),
        };
}
