using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Coordinators.Groups.Offsets;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// Decides whether there is memory for a new group, member or offset; each method returns why not, or null. New groups stop at the
/// bound, and existing ones have headroom above it. A large group gets only half of that, so that it cannot use up that of the others.
/// Ordinary use goes on beyond the headroom until the bound is exhausted. Then groups keep what they have.
/// </summary>
internal sealed class GroupAdmission(GroupTable table, OffsetTable offsets, IStateBound? bound)
{
    // A group is large if fewer than so many of its size fill the share.
    private const int LargeGroupsPerShare = 16;

    // Groups such as those of Kafka Connect have no offsets that tell their size.
    private const int OrdinaryMembers = 16;

    // Requests and the metadata of offsets vary by so much without meaning growth.
    private const int OrdinaryRequestBytes = 1024;
    private const int OrdinaryMetadataLength = 64;

    public string? AdmitGroup(GroupClient client, string groupId) =>
        bound is { IsNear: true } && !table.TryFind(groupId, out _) ? Admit(client, group: null) : null;

    public string? AdmitMember(GroupClient client, string groupId, string memberId, string? instanceId)
    {
        if (bound is not { IsNear: true }) return null;

        // A group can have a consumer for each partition that it has read, and however full the node is, one that replaces another.
        int membersMax = bound.IsExhausted ? 1 : Math.Max(OrdinaryMembers, offsets.Of(groupId)?.Count ?? 0);
        bool isOrdinary = table.TryFind(groupId, out Group? group)
            && (group.Knows(memberId, instanceId) || group.MemberCount + group.PendingCount <= membersMax);
        return isOrdinary ? null : Admit(client, group);
    }

    /// <summary>For a request whose subscription or assignments replace those that the group has.</summary>
    public string? AdmitSize(GroupClient client, string groupId, IMessage request)
    {
        if (bound is not { IsExhausted: true } || !table.TryFind(groupId, out Group? group)) return null;
        (long bytes, long presentBytes) = (request, group) switch
        {
            (JoinGroupRequest join, ClassicGroup classic) => (
                join.Protocols.Sum(static protocol => protocol.Name.Length + protocol.Metadata.Length),
                classic.Members.All.Select(SubscriptionBytes).DefaultIfEmpty().Max()),
            (SyncGroupRequest, _) => (request.Size(client.ApiVersion), group.EstimatedBytes),
            _ => (request.Size(client.ApiVersion), group.EstimatedBytes / Math.Max(1, group.MemberCount)),
        };
        return bytes <= Math.Max(OrdinaryRequestBytes, presentBytes) ? null : Admit(client, group);

        static long SubscriptionBytes(ClassicMember member) =>
            member.Protocols.Sum(static protocol => protocol.Name.Length + protocol.Metadata.Length);
    }

    public bool AdmitsMetadata(GroupClient client, string groupId, TopicPartition partition, string metadata) =>
        metadata.Length <= OrdinaryMetadataLength || bound is not { IsExhausted: true }
        || metadata.Length <= offsets.Find(groupId, partition)?.Metadata.Length || Admit(client, group: null) is null;

    public string? AdmitOffsets(GroupClient client, string groupId, IEnumerable<(Uuid TopicId, TopicPartition Name)> partitions)
    {
        if (bound is not { IsNear: true }) return null;

        // Consumers that were admitted must be able to commit what they have read.
        if (table.TryFind(groupId, out Group? group) && !group.IsEmpty && !IsLarge(group) && !bound.IsExhausted) return null;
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
