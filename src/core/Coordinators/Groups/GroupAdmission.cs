using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Coordinators.Groups.Offsets;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>Tells the bound why a group, member or offset needs memory. Each method returns why there is none, or null.</summary>
internal sealed class GroupAdmission(GroupTable table, OffsetTable offsets, IStateBound? bound)
{
    // A group that grows beyond this is treated like a newcomer, so that it cannot use up the reserve of the others.
    private const int LargeGroupBytes = 256 * 1024;

    // Requests and the metadata of offsets vary by so much without meaning growth.
    private const int OrdinaryRequestBytes = 1024;
    private const int OrdinaryMetadataLength = 64;

    public long BytesOf(Group group) => group.EstimatedBytes + (offsets.Of(group.GroupId)?.EstimatedBytes ?? 0);

    public string? AdmitGroup(GroupClient client, string groupId) =>
        bound is { IsWatched: true } && !table.TryFind(groupId, out _) ? Admit(StateNeed.Newcomer, client, groupId) : null;

    public string? AdmitMember(GroupClient client, string groupId, string memberId, string? instanceId)
    {
        if (bound is not { IsWatched: true } || !table.TryFind(groupId, out Group? group)) return AdmitGroup(client, groupId);
        if (group.Knows(memberId, instanceId)) return null;

        // The second member may replace one that has crashed. A consumer for each partition that the group has read is no excess.
        int count = group.MemberCount + group.PendingCount;
        bool isExcess = group.EstimatedBytes > LargeGroupBytes && count > (offsets.Of(groupId)?.Count ?? 0);
        return Admit(count < 2 ? StateNeed.Survival : isExcess ? StateNeed.Newcomer : StateNeed.Growth, client, groupId);
    }

    /// <summary>For a request whose subscription or assignments replace those that the group has.</summary>
    public string? AdmitSize(GroupClient client, string groupId, IMessage request)
    {
        if (bound?.Admits(StateNeed.Growth) != false || !table.TryFind(groupId, out Group? group)) return null;
        (long bytes, long presentBytes) = (request, group) switch
        {
            (JoinGroupRequest join, ClassicGroup classic) => (
                join.Protocols.Sum(static protocol => protocol.Name.Length + protocol.Metadata.Length),
                classic.Members.All.Select(SubscriptionBytes).DefaultIfEmpty().Max()),
            (SyncGroupRequest, _) => (request.Size(client.ApiVersion), group.EstimatedBytes),
            _ => (request.Size(client.ApiVersion), group.EstimatedBytes / Math.Max(1, group.MemberCount)),
        };
        return bytes <= Math.Max(OrdinaryRequestBytes, presentBytes) ? null : Admit(StateNeed.Growth, client, groupId);

        static long SubscriptionBytes(ClassicMember member) =>
            member.Protocols.Sum(static protocol => protocol.Name.Length + protocol.Metadata.Length);
    }

    public bool AdmitsMetadata(GroupClient client, string groupId, TopicPartition partition, string metadata) =>
        metadata.Length <= OrdinaryMetadataLength || bound is not { IsWatched: true }
        || metadata.Length <= offsets.Find(groupId, partition)?.Metadata.Length || Admit(StateNeed.Growth, client, groupId) is null;

    public string? AdmitOffsets(GroupClient client, string groupId, IEnumerable<(Uuid TopicId, TopicPartition Name)> partitions)
    {
        if (bound is not { IsWatched: true } || !table.TryFind(groupId, out Group? group)) return AdmitGroup(client, groupId);
        foreach ((_, TopicPartition partition) in partitions)
        {
            if (offsets.Find(groupId, partition) is null) return Admit(NeedOfOffsets(group), client, groupId);
        }

        return null;
    }

    /// <summary>For offsets that no client has asked for.</summary>
    public bool HasRoomForOffsets(Group group) => bound?.Admits(NeedOfOffsets(group)) != false;

    // Consumers that were admitted must be able to commit what they have read.
    private StateNeed NeedOfOffsets(Group group) =>
        group.IsEmpty || BytesOf(group) > LargeGroupBytes ? StateNeed.Growth : StateNeed.Survival;

    private string? Admit(StateNeed need, GroupClient client, string groupId) =>
        bound!.Admit(need, groupId, client.ClientId, client.ClientHost);
}
