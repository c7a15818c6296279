using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>A member as tools show it. Epochs and target are unknown in classic groups.</summary>
internal sealed record DescribedMember(string Id, string InstanceId, string Host, string ClientId, IReadOnlyList<TopicPartition> Assigned)
{
    public IReadOnlyList<TopicPartition> Target { get; init; } = [];

    public int? Epoch { get; init; }

    /// <summary>Whether a member of a consumer group speaks the consumer protocol; null when unknown.</summary>
    public bool? IsUpgraded { get; init; }
}

/// <summary>A group of consumers, of either protocol.</summary>
internal sealed record GroupDescription(string Id, string State, string Assignor, IReadOnlyList<DescribedMember> Members)
{
    public int? Epoch { get; init; }

    public int? TargetEpoch { get; init; }

    /// <summary>Tries ConsumerGroupDescribe first, and DescribeGroups if the group is not a consumer group.</summary>
    /// <exception cref="ServerErrorException">The group does not exist, or the client is not authorized to describe it.</exception>
    public static GroupDescription Read(ClusterClient client, string group)
    {
        try
        {
            return OfConsumerProtocol(client, group);
        }
        catch (ServerErrorException refusal) when (refusal.Code is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion)
        {
            if (refusal.Code == ErrorCode.UnsupportedVersion) return OfClassicProtocol(client, group);
            if (GroupCommand.UnlessMissing(() => OfClassicProtocol(client, group)) is { } classic) return classic;
            throw;
        }
    }

    private static GroupDescription OfConsumerProtocol(ClusterClient client, string group)
    {
        ConsumerGroupDescribeResponse.DescribedGroup found = client
            .CallCoordinator(
                "describeConsumerGroups", CoordinatorKind.Group, group, new ConsumerGroupDescribeRequest { GroupIds = [group] },
                static response => (response.Groups[0].ErrorCode, response.Groups[0].ErrorMessage)).Groups[0];
        return new GroupDescription(group, found.GroupState, found.AssignorName, found.Members.ToArray(static member =>
            new DescribedMember(member.MemberId, member.InstanceId ?? "", member.ClientHost, member.ClientId, Partitions(member.Assignment))
            {
                Target = Partitions(member.TargetAssignment),
                Epoch = member.MemberEpoch,
                IsUpgraded = member.MemberType < 0 ? null : member.MemberType == 1,
            }))
        {
            Epoch = found.GroupEpoch,
            TargetEpoch = found.AssignmentEpoch,
        };
    }

    private static GroupDescription OfClassicProtocol(ClusterClient client, string group)
    {
        DescribeGroupsResponse.DescribedGroup found = client.CallCoordinator(
            "describeConsumerGroups", CoordinatorKind.Group, group, new DescribeGroupsRequest { Groups = [group] },
            static response => (response.Groups[0].ErrorCode, response.Groups[0].ErrorMessage)).Groups[0];
        if (found.ProtocolType is not ("" or "consumer"))
        {
            throw new ToolFailure(
                $"java.lang.IllegalArgumentException: GroupId {group} is not a consumer group ({found.ProtocolType}).");
        }

        return new GroupDescription(group, found.GroupState, found.ProtocolData, found.Members.ToArray(static member =>
            new DescribedMember(
                member.MemberId, member.GroupInstanceId ?? "", member.ClientHost, member.ClientId,
                ClassicMessages.ReadAssignment(member.MemberAssignment))));
    }

    private static List<TopicPartition> Partitions(ConsumerGroupDescribeResponse.AssignmentData assignment) =>
        [.. assignment.TopicPartitions
            .SelectMany(static topic => topic.Partitions.Select(number => new TopicPartition(topic.TopicName, number)))];
}
