using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Moves one member one step towards its target assignment, like Kafka's CurrentAssignmentBuilder. The member first revokes the partitions
/// that it loses. Only after it acknowledges that does it get the target epoch and those target partitions that are free. So no partition
/// ever has two owners.
/// </summary>
/// <param name="group">The group as stored in the log.</param>
/// <param name="member">The member, with the subscription it has now.</param>
/// <param name="target">The member's target assignment.</param>
/// <param name="owned">The partitions that the member reports as owned; null when the request omits them.</param>
/// <param name="image">The cluster.</param>
internal sealed class Reconciliation(
    ConsumerGroup group, ConsumerMember member, int targetEpoch, PartitionsByTopic target, PartitionsByTopic? owned, MetadataImage image)
{
    /// <param name="hasNewSubscription">True when the member may own topics to which it does not subscribe any more.</param>
    /// <param name="next">The member after the step; the same one when there is nothing to do.</param>
    /// <returns>
    /// FENCED_MEMBER_EPOCH for a member in a state that a later version of Kafka wrote, until it rejoins without partitions; null
    /// otherwise.
    /// </returns>
    public GroupError? TryStep(bool hasNewSubscription, out ConsumerMember next)
    {
        next = member;
        switch (member.State)
        {
            case MemberState.Stable:
                if (member.Epoch != targetEpoch) next = Advance(member.Epoch);
                else if (hasNewSubscription) next = DropUnsubscribed();
                return null;
            case MemberState.UnrevokedPartitions when Owns(member.PendingRevocation):
                if (hasNewSubscription) next = DropUnsubscribed();
                return null;
            case MemberState.UnrevokedPartitions:
            case MemberState.UnreleasedPartitions:
                next = Advance(member.Epoch);
                return null;
            default:
                if (owned is not { Count: 0 })
                {
                    return new GroupError(
                        ErrorCode.FencedMemberEpoch,
                        "The state of this member was written by a later version; it has to join again without partitions.");
                }

                next = Advance(targetEpoch);
                return null;
        }
    }

    /// <summary>True when the member reports one of these as owned, or omits its owned partitions.</summary>
    private bool Owns(OwnedPartitions partitions) => owned is null || partitions.Intersects(owned);

    private bool IsSubscribed(Uuid topicId) => image.Topic(topicId) is { } topic && group.Subscribes(member, topic.Name);

    /// <summary>Revokes only the partitions of topics to which the member no longer subscribes.</summary>
    private ConsumerMember DropUnsubscribed()
    {
        OwnedPartitions kept = OwnedPartitions.Of(member.Assigned.All.Where(partition => IsSubscribed(partition.Topic)));
        if (kept.All.Count == member.Assigned.All.Count) return member;
        OwnedPartitions revoked = OwnedPartitions.Of(
            member.PendingRevocation.All.Concat(
                member.Assigned.All.Where(partition => !kept.Contains(partition.Topic, partition.Partition))));
        return Owns(revoked)
            ? member.MoveTo(member.Epoch) with { State = MemberState.UnrevokedPartitions, Assigned = kept, PendingRevocation = revoked }
            : member.MoveTo(member.Epoch) with { Assigned = kept };
    }

    /// <param name="epoch">The epoch in which the member stays while it has partitions to revoke.</param>
    private ConsumerMember Advance(int epoch)
    {
        PartitionsByTopic wanted = PartitionsByTopic.Of(
            target.Topics.Where(topic => IsSubscribed(topic.Topic))
            .Select(static topic => (topic.Topic, (IEnumerable<int>)topic.Partitions)));
        OwnedPartitions kept = OwnedPartitions.Of(
            member.Assigned.All.Where(partition => wanted.Contains(partition.Topic, partition.Partition)));
        OwnedPartitions revoked = OwnedPartitions.Of(
            member.Assigned.All.Where(partition => !wanted.Contains(partition.Topic, partition.Partition)));
        if (!revoked.IsEmpty && Owns(revoked))
        {
            return member.MoveTo(epoch) with { State = MemberState.UnrevokedPartitions, Assigned = kept, PendingRevocation = revoked };
        }

        List<AssignedPartition> assigned = [.. kept.All];
        bool mustWait = false;
        foreach ((Uuid topic, int[] partitions) in wanted.Topics)
        {
            foreach (int partition in partitions)
            {
                if (kept.Contains(topic, partition)) continue;
                if (group.IsFree(topic, partition) || member.PendingRevocation.Contains(topic, partition))
                {
                    assigned.Add(new AssignedPartition(topic, partition, targetEpoch));
                }
                else
                {
                    mustWait = true;
                }
            }
        }

        return member.MoveTo(targetEpoch) with
        {
            State = mustWait ? MemberState.UnreleasedPartitions : MemberState.Stable,
            Assigned = OwnedPartitions.Of(assigned),
            PendingRevocation = OwnedPartitions.None,
        };
    }
}
