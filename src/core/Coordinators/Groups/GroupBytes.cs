using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Coordinators.Groups.Offsets;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Coordinators.Groups.Streams;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>Estimates the heap that the parts of a group take, with their timers and their places in tables. Null takes none.</summary>
internal static class GroupBytes
{
    /// <summary>The tables for the offsets that a group has of one topic.</summary>
    public const int OffsetsOfTopic = 400;

    private const int Member = 550;
    private const int MemberOfClassicGroup = 1_100;
    private const int PendingMember = 300;
    private const int Offset = 120;

    // A topic, protocol or task that a member names.
    private const int Name = 150;
    private const int AssignedPartition = 80;

    // The state is in the share coordinator and at the partition's leader, which must not refuse what a group has been given.
    private const int SharePartition = 1_000;

    // Decoded messages are so much larger than their encoding.
    private const int DecodedFactor = 8;

    public static long OfEmpty(Group group) => Of(group.GroupId) + group.Kind switch
    {
        GroupKind.Classic => 750,
        GroupKind.Consumer => 1_500,
        GroupKind.Share => 350,
        _ => 2_400,
    };

    public static long OfPending(string memberId) => PendingMember + Of(memberId);

    public static long Of(in CommittedOffset offset) => Offset + Of(offset.Metadata);

    public static long Of(ClassicMember member) =>
        MemberOfClassicGroup + Of(member.MemberId) + Of(member.InstanceId) + Of(member.ClientId) + member.Assignment.Length
        + member.Protocols.Sum(static protocol => Name + Of(protocol.Name) + protocol.Metadata.Length);

    public static long Of(GroupMember? member) => member is null ? 0
        : Member + Of(member.MemberId) + Of(member.InstanceId) + Of(member.ClientId) + Of(member.RackId) + member switch
        {
            ConsumerMember consumer => Of(consumer.TopicRegex) + Of(consumer.TopicNames) + (AssignedPartition * consumer.Assigned.All.Count)
                + (consumer.Classic?.Protocols.Sum(static protocol => Name + Of(protocol.Name) + protocol.Metadata.Length) ?? 0),
            ShareMember share => Of(share.TopicNames),
            StreamsMember streams =>
                Of(streams.ProcessId) + (Name * (streams.Assigned.Active.All.Count + streams.Assigned.Standby.All.Count)),
            _ => 0,
        };

    public static long Of(ResolvedRegex? regex) => regex is null ? 0 : Of(regex.Topics);

    public static long Of(StreamsGroupTopologyValue? topology) =>
        DecodedFactor * (topology?.Size(StreamsGroupTopologyValue.HighestVersion) ?? 0L);

    public static long Of(ShareGroupStatePartitionMetadataValue state) =>
        SharePartition * state.InitializedTopics.Concat(state.InitializingTopics).Sum(static topic => (long)topic.Partitions.Length);

    private static long Of(IEnumerable<string> names) => names.Sum(static name => Name + Of(name));

    private static long Of(string? text) => sizeof(char) * (text?.Length ?? 0L);
}
