using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Turns a consumer group into a classic one when the last member that speaks the consumer protocol is gone
/// (group.consumer.migration.policy).
/// </summary>
internal static class GroupDowngrade
{
    private const short GroupMetadataVersion = 3;

    /// <summary>True when some members remain and all of them use the classic protocol.</summary>
    public static bool IsDue(ConsumerGroupContext context, ConsumerGroup group, IReadOnlyCollection<ConsumerMember> gone)
    {
        int left = group.Members.Count - gone.Count;
        int classicLeft = group.Counts.ClassicMembers - gone.Count(static member => member.IsClassic);
        return left > 0 && classicLeft == left && IsAllowed(context, left);
    }

    /// <summary>True when a classic member in the place of this one leaves only classic members.</summary>
    public static bool IsDue(ConsumerGroupContext context, ConsumerGroup group, ConsumerMember replaced) =>
        !replaced.IsClassic && group.Counts.ClassicMembers == group.Members.Count - 1 && IsAllowed(context, group.Members.Count);

    /// <summary>Downgrades after members have left; the remaining ones must rebalance.</summary>
    public static void AfterLeaving(
        ConsumerGroupContext context, ShardStep step, ConsumerGroup group, IReadOnlyCollection<ConsumerMember> gone)
    {
        group.WriteTombstones(step);
        HashSet<string> goneIds = [.. gone.Select(static member => member.MemberId)];
        ConsumerMember[] members = [.. group.Members.Where(member => !goneIds.Contains(member.MemberId))];
        Convert(context, step, group.GroupId, members, group.Epoch, hasLostMembers: true);
    }

    /// <summary>Downgrades after earlier records have replaced a static member with a classic one.</summary>
    public static void AfterReplacement(
        ConsumerGroupContext context, ShardStep step, ConsumerGroup group, ConsumerMember replaced, ConsumerMember successor, int epoch)
    {
        foreach (CoordinatorRecord record in group.Tombstones((replaced.MemberId, successor.MemberId))) step.Write(record);
        ConsumerMember[] members = [.. group.Members.Where(member => member.MemberId != replaced.MemberId), successor];
        Convert(context, step, group.GroupId, members, epoch, hasLostMembers: false);
    }

    private static bool IsAllowed(ConsumerGroupContext context, int members) =>
        (context.Table.Settings.ConsumerMigrationPolicy & GroupMigrationPolicy.Downgrade) != 0 && members <= context.Table.Settings.MaxSize;

    private static ClassicMembers Votes(ConsumerMember[] members)
    {
        ClassicMembers votes = new();
        foreach (ConsumerMember member in members)
        {
            votes.Add(new ClassicMember(member.MemberId, member.InstanceId, member.ClientId, member.ClientHost)
            {
                Protocols = member.Classic!.Protocols.ToArray(static offer => new ClassicProtocol(offer.Name, offer.Metadata)),
            });
        }

        return votes;
    }

    /// <summary>
    /// Writes the classic group, with the epoch as its generation. That is <see cref="ClassicGroup.IsProvisional"/> unless every member has
    /// its target assignment and was given the protocol that is now selected.
    /// </summary>
    private static void Convert(
        ConsumerGroupContext context, ShardStep step, string groupId, ConsumerMember[] members, int epoch, bool hasLostMembers)
    {
        ClassicMembers votes = Votes(members);
        string protocol = votes.SelectProtocol();
        bool isFinal = !hasLostMembers
            && members.All(member => member.IsReconciledTo(epoch) && member.Classic!.Protocols[0].Name == protocol);
        step.Write(new CoordinatorRecord(
            new GroupMetadataKey { Group = groupId },
            new GroupMetadataValue
            {
                ProtocolType = ConsumerProtocol.Type,
                Generation = epoch,
                Protocol = protocol,
                Leader = votes.LeaderId,
                CurrentStateTimestamp = isFinal ? step.WallClockMs : -1,
                Members = members.ToArray(member => Classic(context, member, protocol)),
            },
            GroupMetadataVersion));
        Continue(context, step, groupId, votes);
    }

    private static GroupMetadataValue.MemberMetadata Classic(ConsumerGroupContext context, ConsumerMember member, string protocol)
    {
        // Not the target assignment, because a second upgrade takes this for what the member may be reading.
        PartitionsByTopic owned = PartitionsByTopic.Of(
            member.Assigned.All.Concat(member.PendingRevocation.All).Select(static each => (each.Topic, each.Partition)));
        byte[] subscription = member.Classic!.Protocols.First(offer => offer.Name == protocol).Metadata;
        return new()
        {
            MemberId = member.MemberId,
            GroupInstanceId = member.InstanceId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            RebalanceTimeout = member.RebalanceTimeoutMs,
            SessionTimeout = member.Classic.SessionTimeoutMs,
            Subscription = subscription,
            Assignment = ConsumerProtocol.WriteAssignment(owned, ConsumerProtocol.VersionOf(subscription), context.Table.Image),
        };
    }

    /// <summary>
    /// Once the classic group exists, restores all protocols of its members (the log has only the selected one), starts their sessions, and
    /// rebalances if required.
    /// </summary>
    private static void Continue(ConsumerGroupContext context, ShardStep step, string groupId, ClassicMembers votes) =>
        context.Table.Deadlines.Make(later =>
    {
        if (!context.Table.TryFind(groupId, out Group? found) || found is not ClassicGroup classic) return;
        classic.Loaded(later);
        foreach (ClassicMember vote in votes.All)
        {
            if (classic.Members.TryFind(vote.MemberId, out ClassicMember? member)) classic.Members.SetProtocols(member, vote.Protocols);
        }
    }).Set(step.NowMs);
}
