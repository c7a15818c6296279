using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>Converts a classic group to and from its GroupMetadata record.</summary>
internal static class ClassicGroupRecords
{
    private const short ValueVersion = 3;

    /// <summary>The record of a group that no member has joined yet.</summary>
    public static CoordinatorRecord Created(ClassicGroup group) => new(
        new GroupMetadataKey { Group = group.GroupId },
        new GroupMetadataValue { ProtocolType = "", Protocol = null, Leader = null, CurrentStateTimestamp = group.StateSinceMs },
        ValueVersion);

    /// <summary>The record of the group with these members. If no assignments are given, the members' current ones are used.</summary>
    public static CoordinatorRecord Of(
        ClassicGroup group, IEnumerable<ClassicMember> members, IReadOnlyDictionary<string, byte[]>? assignments) => new(
        new GroupMetadataKey { Group = group.GroupId },
        new GroupMetadataValue
        {
            ProtocolType = group.ProtocolType,
            Generation = group.Generation,
            Protocol = group.ProtocolName,
            Leader = group.Members.LeaderId,
            CurrentStateTimestamp = group.StateSinceMs,
            Members =
                members.ToArray(member => Of(member, group.ProtocolName, assignments is null
                    ? member.Assignment : assignments.GetValueOrDefault(member.MemberId) ?? [])),
        },
        ValueVersion);

    /// <summary>The group with a static member's successor in its place.</summary>
    public static CoordinatorRecord OfReplaced(ClassicGroup group, ClassicMember old, ClassicMember successor)
    {
        CoordinatorRecord record = Of(group, group.Members.All.Select(member => member == old ? successor : member), null);
        if (record.Value is GroupMetadataValue value && value.Leader == old.MemberId) value.Leader = successor.MemberId;
        return record;
    }

    /// <summary>Restores a member from a record, which stores only the protocol selected for that generation.</summary>
    public static ClassicMember Member(GroupMetadataValue.MemberMetadata stored, string protocolName) =>
        new(stored.MemberId, stored.GroupInstanceId, stored.ClientId, stored.ClientHost)
        {
            // Version 0 had no separate rebalance timeout.
            RebalanceTimeoutMs = stored.RebalanceTimeout < 0 ? stored.SessionTimeout : stored.RebalanceTimeout,
            SessionTimeoutMs = stored.SessionTimeout,
            Protocols = [new ClassicProtocol(protocolName, stored.Subscription.ToArray())],
            Assignment = stored.Assignment.ToArray(),
        };

    private static GroupMetadataValue.MemberMetadata Of(ClassicMember member, string? protocolName, byte[] assignment) => new()
    {
        MemberId = member.MemberId,
        GroupInstanceId = member.InstanceId,
        ClientId = member.ClientId,
        ClientHost = member.ClientHost,
        RebalanceTimeout = member.RebalanceTimeoutMs,
        SessionTimeout = member.SessionTimeoutMs,
        Subscription = member.MetadataFor(protocolName),
        Assignment = assignment,
    };
}
