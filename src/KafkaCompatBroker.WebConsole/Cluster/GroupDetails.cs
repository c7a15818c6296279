using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>The members of a group of any type, and what the user may do to it.</summary>
internal sealed record GroupDetails(AuthorizedOperations AuthorizedOperations, IReadOnlyList<GroupDetails.Member> Members)
{
    /// <summary>Null when the group no longer exists or its coordinator does not describe it.</summary>
    public static Task<GroupDetails?> SendAsync(ClusterLink link, GroupSummary group) => group.Type switch
    {
        "consumer" => OfConsumersAsync(link, group),
        "streams" => OfStreamsAsync(link, group),
        GroupSummary.Share => OfSharesAsync(link, group),
        _ => OfClassicAsync(link, group),
    };

    private static async Task<GroupDetails?> OfClassicAsync(ClusterLink link, GroupSummary group)
    {
        var response = await link.TrySendAsync(
            new DescribeGroupsRequest { Groups = [group.Name], IncludeAuthorizedOperations = true }, group.Coordinator).WithoutHostPool();
        if (response?.Groups is not [{ ErrorCode: ErrorCode.None } found]) return null;
        IEnumerable<Member> members =
            from member in found.Members
            let assigned = found.ProtocolType == ConsumerProtocol.Type ? ConsumerProtocol.ReadAssignment(member.MemberAssignment) : null
            let topics = assigned?.AssignedPartitions.Select(static topic => (topic.Topic, topic.Partitions))
            select new Member(member.MemberId, member.GroupInstanceId, member.ClientId, member.ClientHost, topics ?? []);
        return new(new(found.AuthorizedOperations), [.. members]);
    }

    private static async Task<GroupDetails?> OfConsumersAsync(ClusterLink link, GroupSummary group)
    {
        var response = await link.TrySendAsync(
            new ConsumerGroupDescribeRequest { GroupIds = [group.Name], IncludeAuthorizedOperations = true },
            group.Coordinator).WithoutHostPool();
        if (response?.Groups is not [{ ErrorCode: ErrorCode.None } found]) return null;
        IEnumerable<Member> members =
            from member in found.Members
            let topics = member.Assignment.TopicPartitions.Select(static topic => (topic.TopicName, topic.Partitions))
            select new Member(member.MemberId, member.InstanceId, member.ClientId, member.ClientHost, topics);
        return new(new(found.AuthorizedOperations), [.. members]);
    }

    private static async Task<GroupDetails?> OfSharesAsync(ClusterLink link, GroupSummary group)
    {
        var response = await link.TrySendAsync(
            new ShareGroupDescribeRequest { GroupIds = [group.Name], IncludeAuthorizedOperations = true },
            group.Coordinator).WithoutHostPool();
        if (response?.Groups is not [{ ErrorCode: ErrorCode.None } found]) return null;
        IEnumerable<Member> members =
            from member in found.Members
            let topics = member.Assignment.TopicPartitions.Select(static topic => (topic.TopicName, topic.Partitions))
            select new Member(member.MemberId, null, member.ClientId, member.ClientHost, topics);
        return new(new(found.AuthorizedOperations), [.. members]);
    }

    private static async Task<GroupDetails?> OfStreamsAsync(ClusterLink link, GroupSummary group)
    {
        var response = await link.TrySendAsync(
            new StreamsGroupDescribeRequest { GroupIds = [group.Name], IncludeAuthorizedOperations = true },
            group.Coordinator).WithoutHostPool();
        if (response?.Groups is not [{ ErrorCode: ErrorCode.None } found]) return null;
        IEnumerable<Member> members =
            from member in found.Members
            let topics =
                from tasks in member.Assignment.ActiveTasks
                join part in found.Topology?.Subtopologies ?? [] on tasks.SubtopologyId equals part.SubtopologyId
                from topic in part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static source => source.Name))
                select (topic, tasks.Partitions)
            select new Member(member.MemberId, member.InstanceId, member.ClientId, member.ClientHost, topics);
        return new(new(found.AuthorizedOperations), [.. members]);
    }

    public sealed record Member(
        string Id, string? InstanceId, string ClientId, string Host, IEnumerable<(string Topic, int[] Partitions)> Assigned);
}
