using KafkaCompatBroker.Coordinators.Groups.Offsets;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// Decides whether there is memory for a new group, member or offset; each method returns why not, or null. New groups stop at the
/// bound, and existing ones have headroom above it. A large group gets only half of that, so that it cannot use up that of the others.
/// </summary>
internal sealed class GroupAdmission(GroupTable table, OffsetTable offsets, IStateBound? bound)
{
    // A group is large if fewer than so many of its size fill the share.
    private const int LargeGroupsPerShare = 16;

    public string? AdmitGroup(GroupClient client, string groupId) =>
        bound is { IsNear: true } && !table.TryFind(groupId, out _) ? Admit(client, group: null) : null;

    public string? AdmitMember(GroupClient client, string groupId, string memberId, string? instanceId)
    {
        if (bound is not { IsNear: true }) return null;

        // However full the node is, a group can have a consumer for each partition that it has read, and one that replaces another.
        bool isOrdinary = table.TryFind(groupId, out Group? group)
            && (group.Knows(memberId, instanceId) || group.MemberCount + group.PendingCount <= (offsets.Of(groupId)?.Count ?? 0));
        return isOrdinary ? null : Admit(client, group);
    }

    public string? AdmitOffsets(GroupClient client, string groupId, IEnumerable<(Uuid TopicId, TopicPartition Name)> partitions)
    {
        if (bound is not { IsNear: true }) return null;

        // Consumers that were admitted must be able to commit what they have read.
        if (table.TryFind(groupId, out Group? group) && !group.IsEmpty && !IsLarge(group)) return null;
        foreach ((_, TopicPartition partition) in partitions)
        {
            if (offsets.Find(groupId, partition) is null) return Admit(client, group);
        }

        return null;
    }

    private string? Admit(GroupClient client, Group? group) =>
        bound!.Admit(client.ClientId, client.ClientHost, group is null ? 0 : bound.ShareBytes / (IsLarge(group) ? 4 : 2));

    private bool IsLarge(Group group) =>
        group.EstimatedBytes + (offsets.Of(group.GroupId)?.EstimatedBytes ?? 0) > bound!.ShareBytes / LargeGroupsPerShare;
}
