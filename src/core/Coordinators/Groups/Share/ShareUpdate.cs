using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>
/// The changes that a heartbeat makes to a share group: the member, the group epoch, the state of new partitions, the target assignment,
/// and the member's current assignment.
/// </summary>
internal static class ShareUpdate
{
    /// <returns>The member as it is from now on.</returns>
    public static ShareMember Run(ShareGroups context, ShardStep step, ShareGroup group, ShareMember before, ShareMember after)
    {
        if (!after.SameMetadataAs(before)) step.Write(ShareRecords.Member(group.GroupId, after));
        bool hasNewNames = !after.SameNamesAs(before);
        int epoch = group.Epoch;
        if (hasNewNames || group.IsMetadataStale || IsInitializationOverdue(step, group))
        {
            ShareMember[] members = Members(group, after);
            TopicImage[] topics = [.. members.SelectMany(static member => member.TopicNames).Distinct(StringComparer.Ordinal)
                .Select(context.Table.Image.Topic).OfType<TopicImage>()];
            long hash = context.Hashes.OfGroup(topics.Select(static topic => topic.Name), context.Table.Image);
            if (hasNewNames || hash != group.MetadataHash || (group.TargetEpoch >= epoch && HasUnassigned(group, topics)))
            {
                step.Write(ShareRecords.Epoch(group.GroupId, ++epoch, hash));
            }

            group.MetadataSeen(epoch);
            ShareInitialization.Begin(context, step, group, epoch, topics);
        }

        (int targetEpoch, PartitionsByTopic target) = Assign(context, step, group, after, epoch);
        if (targetEpoch < epoch) target = StillWanted(target, after, context.Table.Image);
        if (after.Epoch == targetEpoch && after.Assigned.Equals(target)) return after;
        after = after with { PreviousEpoch = after.Epoch, Epoch = targetEpoch, Assigned = target };
        step.Write(ShareRecords.Assignment(group.GroupId, after));
        return after;
    }

    /// <summary>A deleted or unsubscribed topic is removed at once, without waiting for the next assignment.</summary>
    private static PartitionsByTopic StillWanted(PartitionsByTopic target, ShareMember member, MetadataImage image) =>
        PartitionsByTopic.Of(target.Topics.Where(entry => image.Topic(entry.Topic) is { } topic && member.IsSubscribedTo(topic.Name))
            .Select(static topic => (topic.Topic, (IEnumerable<int>)topic.Partitions)));

    private static bool IsInitializationOverdue(ShardStep step, ShareGroup group) =>
        group.State.InitializingTopics.Length > 0 && step.NowMs >= group.InitializingUntilMs;

    /// <summary>True when an initialized partition of a subscribed topic is in no member's target assignment.</summary>
    private static bool HasUnassigned(ShareGroup group, TopicImage[] topics)
    {
        HashSet<Uuid> subscribed = [.. topics.Select(static topic => topic.Id)];
        HashSet<(Uuid, int)> assigned = [.. group.Members.SelectMany(member => group.TargetOf(member.MemberId).Topics)
            .SelectMany(static topic => topic.Partitions.Select(partition => (topic.Topic, partition)))];
        return group.Initialized().Partitions.Any(partition => subscribed.Contains(partition.Topic) && !assigned.Contains(partition));
    }

    private static (int Epoch, PartitionsByTopic Target) Assign(
        ShareGroups context, ShardStep step, ShareGroup group, ShareMember after, int epoch)
    {
        bool isDue = group.MayAssign(step, context.AssignmentIntervalMs(group.GroupId));
        if (group.TargetEpoch >= epoch || !isDue) return (group.TargetEpoch, group.TargetOf(after.MemberId));

        MetadataImage image = context.Table.Image;
        ShareMember[] members = Members(group, after);
        Dictionary<Uuid, int[]> partitions = group.State.InitializedTopics.ToDictionary(
            static topic => topic.TopicId, static topic => topic.Partitions);
        IReadOnlyDictionary<string, PartitionsByTopic> targets = context.Assignor.Assign(new ShareAssignorGroup(
            members.ToArray(member => new AssignorMember(
                member.MemberId, null,
                member.TopicNames.Select(image.Topic).OfType<TopicImage>().Select(static topic => topic.Id).ToHashSet(),
                group.TargetOf(member.MemberId))),
            topic => partitions.GetValueOrDefault(topic, [])));
        foreach (ShareMember member in members)
        {
            if (!targets[member.MemberId].Equals(group.TargetOf(member.MemberId)))
            {
                step.Write(ShareRecords.Target(group.GroupId, member.MemberId, targets[member.MemberId]));
            }
        }

        step.Write(ShareRecords.TargetEpoch(group.GroupId, epoch, step.WallClockMs));
        return (epoch, targets[after.MemberId]);
    }

    private static ShareMember[] Members(ShareGroup group, ShareMember after) =>
        [.. group.Members.Where(member => member.MemberId != after.MemberId), after];
}
