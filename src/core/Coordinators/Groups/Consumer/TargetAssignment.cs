using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>Computes the target assignment of a group.</summary>
internal static class TargetAssignment
{
    /// <summary>
    /// Recomputes the target assignment when the group epoch is ahead of it and the assignment interval has elapsed (KIP-1263). Only
    /// changed targets are written.
    /// </summary>
    /// <returns>The current assignment epoch, and the target assignment of the member being updated.</returns>
    public static (int Epoch, PartitionsByTopic Target) Update(MemberUpdate update)
    {
        ConsumerGroup group = update.Group;
        ConsumerMember after = update.After;
        bool isDue = group.MayAssign(update.Step, update.Context.AssignmentIntervalMs(group.GroupId));
        if (group.TargetEpoch >= update.Epoch || !isDue) return (group.TargetEpoch, group.TargetOf(after.MemberId, after.InstanceId));

        string? replacedId = group.StaticMember(after.InstanceId) is { } current && current.MemberId != after.MemberId
            ? current.MemberId : null;
        ConsumerMember[] members =
            [.. group.Members.Where(member => member.MemberId != after.MemberId && member.MemberId != replacedId), after];
        AssignorGroup input = Input(group, members, after, update.Context.Table.Image);
        IGroupAssignor assignor = update.Context.Assignor(group.PreferredAssignor(update.Before, after) ?? update.Context.DefaultAssignor);
        IReadOnlyDictionary<string, PartitionsByTopic> targets = assignor.Assign(input);

        foreach (string memberId in members.Select(static member => member.MemberId).Order(StringComparer.Ordinal))
        {
            PartitionsByTopic target = targets[memberId];
            if (!target.Equals(group.Target(memberId)))
            {
                update.Records.Add(ConsumerGroupRecords.Target(group.GroupId, memberId, target));
            }
        }

        update.Records.Add(ConsumerGroupRecords.TargetEpoch(group.GroupId, update.Epoch, update.Step.WallClockMs));
        string reason = group.Member(after.MemberId) is not null
            ? "members, subscriptions or topics changed" : $"adding new member {after.MemberId}";
        update.Step.AddEffect(new RebalanceBegan(group.GroupId, update.Epoch, reason));
        update.Step.AddEffect(new RebalanceEnded(group.GroupId, update.Epoch, members.Length));
        return (update.Epoch, targets[after.MemberId]);
    }

    private static AssignorGroup Input(ConsumerGroup group, ConsumerMember[] members, ConsumerMember after, MetadataImage image)
    {
        // Members mostly have the same subscription: they share one set of topics.
        Dictionary<string, IReadOnlySet<Uuid>> subscriptions = new(StringComparer.Ordinal);
        return new AssignorGroup(
            members.ToArray(member => new AssignorMember(member.MemberId, member.InstanceId, Topics(member),
                group.TargetOf(member.MemberId, member == after ? member.InstanceId : null))),
            topic => image.Topic(topic)?.Partitions.Length ?? 0);

        IReadOnlySet<Uuid> Topics(ConsumerMember member)
        {
            string key = string.Join(' ', [member.TopicRegex, .. member.TopicNames]);
            if (subscriptions.TryGetValue(key, out IReadOnlySet<Uuid>? topics)) return topics;
            IEnumerable<string> names = member.HasRegex && group.Resolved.TryGetValue(member.TopicRegex, out ResolvedRegex? resolved)
                ? member.TopicNames.Concat(resolved.Topics) : member.TopicNames;
            topics = names.Select(image.Topic).OfType<TopicImage>().Select(static topic => topic.Id).ToHashSet();
            subscriptions.Add(key, topics);
            return topics;
        }
    }
}
