using KafkaCompatBroker.Coordination.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>The members of a group of any type, and what the visitor may do to it.</summary>
internal sealed record GroupDetails(Rights Rights, IReadOnlyList<GroupDetails.Member> Members)
{
    /// <summary>Null when the group has gone, or its coordinator does not tell.</summary>
    public static Task<GroupDetails?> AskAsync(ClusterLink link, GroupFacts group) => group.Type switch
    {
        "consumer" => OfConsumersAsync(link, group),
        "streams" => OfStreamsAsync(link, group),
        GroupFacts.Share => OfSharesAsync(link, group),
        _ => OfClassicAsync(link, group),
    };

    private static async Task<GroupDetails?> OfClassicAsync(ClusterLink link, GroupFacts group)
    {
        var answer = await link.TryAskAsync<DescribeGroupsRequest, DescribeGroupsResponse>(
            new() { Groups = [group.Name], IncludeAuthorizedOperations = true }, group.Coordinator).ConfigureAwait(false);
        if (answer?.Groups is not [{ ErrorCode: ErrorCode.None } found]) return null;
        IEnumerable<Member> members =
            from one in found.Members
            let assigned = found.ProtocolType == ConsumerProtocol.Type ? ConsumerProtocol.ReadAssignment(one.MemberAssignment) : null
            let topics = assigned?.AssignedPartitions.Select(static topic => (topic.Topic, topic.Partitions))
            select new Member(one.MemberId, one.GroupInstanceId, one.ClientId, one.ClientHost, topics ?? []);
        return new(new(found.AuthorizedOperations), [.. members]);
    }

    private static async Task<GroupDetails?> OfConsumersAsync(ClusterLink link, GroupFacts group)
    {
        var answer = await link.TryAskAsync<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(
            new() { GroupIds = [group.Name], IncludeAuthorizedOperations = true }, group.Coordinator).ConfigureAwait(false);
        if (answer?.Groups is not [{ ErrorCode: ErrorCode.None } found]) return null;
        IEnumerable<Member> members =
            from one in found.Members
            let topics = one.Assignment.TopicPartitions.Select(static topic => (topic.TopicName, topic.Partitions))
            select new Member(one.MemberId, one.InstanceId, one.ClientId, one.ClientHost, topics);
        return new(new(found.AuthorizedOperations), [.. members]);
    }

    private static async Task<GroupDetails?> OfSharesAsync(ClusterLink link, GroupFacts group)
    {
        var answer = await link.TryAskAsync<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(
            new() { GroupIds = [group.Name], IncludeAuthorizedOperations = true }, group.Coordinator).ConfigureAwait(false);
        if (answer?.Groups is not [{ ErrorCode: ErrorCode.None } found]) return null;
        IEnumerable<Member> members =
            from one in found.Members
            let topics = one.Assignment.TopicPartitions.Select(static topic => (topic.TopicName, topic.Partitions))
            select new Member(one.MemberId, null, one.ClientId, one.ClientHost, topics);
        return new(new(found.AuthorizedOperations), [.. members]);
    }

    private static async Task<GroupDetails?> OfStreamsAsync(ClusterLink link, GroupFacts group)
    {
        var answer = await link.TryAskAsync<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>(
            new() { GroupIds = [group.Name], IncludeAuthorizedOperations = true }, group.Coordinator).ConfigureAwait(false);
        if (answer?.Groups is not [{ ErrorCode: ErrorCode.None } found]) return null;
        IEnumerable<Member> members =
            from one in found.Members
            let topics =
                from tasks in one.Assignment.ActiveTasks
                join part in found.Topology?.Subtopologies ?? [] on tasks.SubtopologyId equals part.SubtopologyId
                from topic in part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static source => source.Name))
                select (topic, tasks.Partitions)
            select new Member(one.MemberId, one.InstanceId, one.ClientId, one.ClientHost, topics);
        return new(new(found.AuthorizedOperations), [.. members]);
    }

    public sealed record Member(
        string Id, string? InstanceId, string ClientId, string Host, IEnumerable<(string Topic, int[] Partitions)> Assigned);
}
