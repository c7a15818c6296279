namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>Removes members that have left or timed out from a group.</summary>
internal static class MemberRemoval
{
    public static void Fence(ConsumerGroupContext context, ShardStep step, ConsumerGroup group, IReadOnlyCollection<ConsumerMember> members)
    {
        if (members.Count == 0) return;
        foreach (ConsumerMember member in members) context.Timers.Leave(group.GroupId, member.MemberId);
        if (GroupDowngrade.IsDue(context, group, members))
        {
            GroupDowngrade.AfterLeaving(context, step, group, members);
            return;
        }

        foreach (ConsumerMember member in members)
        {
            foreach (CoordinatorRecord record in ConsumerGroupRecords.MemberTombstones(group.GroupId, member.MemberId)) step.Write(record);
        }

        // A regular expression is deleted with its last subscriber.
        foreach (IGrouping<string, ConsumerMember> regex in members.Where(static member => member.HasRegex)
            .GroupBy(static member => member.TopicRegex, StringComparer.Ordinal))
        {
            if (group.Counts.Regexes.GetValueOrDefault(regex.Key) == regex.Count())
            {
                step.Write(ConsumerGroupRecords.RegexTombstone(group.GroupId, regex.Key));
            }
        }

        long hash = context.Hashes.OfGroup(group.SubscribedTopicsWithout(members), context.Table.Image);
        step.Write(ConsumerGroupRecords.Epoch(group.GroupId, group.Epoch + 1, hash));

        // The group is now empty: nothing is left to assign, and the next member need not wait for the assignment interval.
        if (group.Members.Count == members.Count) step.Write(ConsumerGroupRecords.TargetEpoch(group.GroupId, group.Epoch + 1, 0));
    }
}
