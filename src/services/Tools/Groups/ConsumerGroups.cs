using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>Describes a group of consumers, whichever of the two protocols it speaks.</summary>
internal static class ConsumerGroups
{
    private const string Call = "describeConsumerGroups";

    public static GroupDescription Describe(ClusterClient client, string group)
    {
        try
        {
            ConsumerGroupDescribeRequest request = new() { GroupIds = [group] };
            return GroupDescription.Of(client.CallCoordinator(Call, CoordinatorKind.Group, group, request, ResponseErrors.First).Groups[0]);
        }
        catch (ServerErrorException refusal) when (refusal.Code is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion)
        {
            if (refusal.Code == ErrorCode.UnsupportedVersion) return DescribeClassic(client, group);
            if (GroupCommand.UnlessMissing(() => DescribeClassic(client, group)) is { } classic) return classic;
            throw;
        }
    }

    private static GroupDescription DescribeClassic(ClusterClient client, string group)
    {
        DescribeGroupsRequest request = new() { Groups = [group] };
        var found = client.CallCoordinator(Call, CoordinatorKind.Group, group, request, ResponseErrors.First).Groups[0];
        return found.ProtocolType is "" or GroupDescription.Consumer ? GroupDescription.Of(found).RequireAssignments()
            : throw new ToolFailure($"java.lang.IllegalArgumentException: GroupId {group} is not a consumer group ({found.ProtocolType}).");
    }
}
