using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Handlers.Shares;
using KafkaCompatBroker.Broker.Handlers.Streams;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Broker.Handlers.Security.Rights.Asking;

namespace KafkaCompatBroker.Broker.Handlers.Security.Rights;

/// <summary>The right to look into a group of any kind: DESCRIBE on it and on every topic that its description names.</summary>
internal sealed class GroupDescribeGuards(ClusterView cluster)
{
    private const string HiddenTopic = "The group has described topic(s) that the client is not authorized to describe.";

    public static Passage<DescribeGroupsResponse> Classic(RequestContext context, DescribeGroupsRequest request)
    {
        (request.Groups, var complete) = Guard<DescribeGroupsResponse.DescribedGroup>(
            context, request.Groups, static (id, code, _) => new() { GroupId = id, ErrorCode = code },
            static (group, rights) => group.AuthorizedOperations = rights(group.AuthorizedOperations), static group => (group.GroupId, []));
        return new Action<DescribeGroupsResponse>(response => response.Groups = complete(response.Groups));
    }

    public Passage<ConsumerGroupDescribeResponse> Consumer(RequestContext context, ConsumerGroupDescribeRequest request)
    {
        if (!ConsumerGroupProtocol.IsOn(cluster)) return default;
        (request.GroupIds, var complete) = Guard<ConsumerGroupDescribeResponse.DescribedGroup>(
            context, request.GroupIds, static (id, code, text) => new() { GroupId = id, ErrorCode = code, ErrorMessage = text },
            static (group, rights) => group.AuthorizedOperations = rights(group.AuthorizedOperations),
            static group => (group.GroupId, group.Members.SelectMany(static member =>
                member.Assignment.TopicPartitions.Concat(member.TargetAssignment.TopicPartitions)).Select(static one => one.TopicName)));
        return new Action<ConsumerGroupDescribeResponse>(response => response.Groups = complete(response.Groups));
    }

    public Passage<ShareGroupDescribeResponse> Share(RequestContext context, ShareGroupDescribeRequest request)
    {
        if (!ShareGroupProtocol.IsOn(cluster)) return default;
        (request.GroupIds, var complete) = Guard<ShareGroupDescribeResponse.DescribedGroup>(
            context, request.GroupIds, static (id, code, text) => new() { GroupId = id, ErrorCode = code, ErrorMessage = text },
            static (group, rights) => group.AuthorizedOperations = rights(group.AuthorizedOperations),
            static group => (group.GroupId, group.Members.SelectMany(static member => member.Assignment.TopicPartitions)
                .Select(static one => one.TopicName)));
        return new Action<ShareGroupDescribeResponse>(response => response.Groups = complete(response.Groups));
    }

    public Passage<StreamsGroupDescribeResponse> Streams(RequestContext context, StreamsGroupDescribeRequest request)
    {
        if (!StreamsGroupProtocol.IsOn(cluster)) return default;
        (request.GroupIds, var complete) = Guard<StreamsGroupDescribeResponse.DescribedGroup>(
            context, request.GroupIds, static (id, code, text) => new() { GroupId = id, ErrorCode = code, ErrorMessage = text },
            static (group, rights) => group.AuthorizedOperations = rights(group.AuthorizedOperations),
            static group => (group.GroupId, (group.Topology?.Subtopologies ?? []).SelectMany(static part =>
                part.RepartitionSourceTopics.Concat(part.StateChangelogTopics).Select(static one => one.Name)
                    .Concat(part.SourceTopics).Concat(part.RepartitionSinkTopics))));
        return new Action<StreamsGroupDescribeResponse>(response => response.Groups = complete(response.Groups));
    }

    /// <summary>The groups that the handler may look at, and what makes the answer of its descriptions.</summary>
    private static (string[] Allowed, Func<TGroup[], TGroup[]> Complete) Guard<TGroup>(
        RequestContext context, string[] asked, Func<string, ErrorCode, string?, TGroup> refuse,
        Action<TGroup, Func<int, int>> correctOperations, Func<TGroup, (string Id, IEnumerable<string> Topics)> read)
    {
        (string[] allowed, string[] refused) = Part(asked, id => context.MayGroup(AclOperation.Describe, id));
        return (allowed, groups => [.. refused.Select(id => refuse(id, ErrorCode.GroupAuthorizationFailed, null)), .. groups.Select(Show)]);

        TGroup Show(TGroup group)
        {
            (string id, IEnumerable<string> topics) = read(group);
            if (!context.MayDescribeAll(topics)) return refuse(id, ErrorCode.TopicAuthorizationFailed, HiddenTopic);
            correctOperations(group, every => every == AuthorizedOperations.Omitted ? every : context.OperationsOnGroup(id));
            return group;
        }
    }
}
