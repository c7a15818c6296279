using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupDescribeResponse;

namespace KafkaCompatBroker.Broker.Handlers.Streams;

/// <summary>
/// StreamsGroupDescribe (89), v0-v1 (KIP-1071): state, epochs, topology, members and tasks of streams groups; any other group is
/// GROUP_ID_NOT_FOUND. v1 names the assignor and may describe the topology (KIP-1331). UNSUPPORTED_VERSION for every group while the
/// protocol is off.
/// </summary>
public sealed class StreamsGroupDescribeHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>
{
    public AuthorizationResult<StreamsGroupDescribeResponse> Authorize(RequestContext context, StreamsGroupDescribeRequest request)
    {
        if (!StreamsGroupProtocol.IsOn(cluster)) return default;
        (request.GroupIds, var complete) = GroupAuthorization.SplitDescribable<StreamsGroupDescribeResponse.DescribedGroup>(
            context, request.GroupIds, static (id, code, text) => new() { GroupId = id, ErrorCode = code, ErrorMessage = text },
            static (group, rights) => group.AuthorizedOperations = rights(group.AuthorizedOperations),
            static group => (group.GroupId, (group.Topology?.Subtopologies ?? []).SelectMany(static part =>
                part.RepartitionSourceTopics.Concat(part.StateChangelogTopics).Select(static topic => topic.Name)
                    .Concat(part.SourceTopics).Concat(part.RepartitionSinkTopics))));
        return new Action<StreamsGroupDescribeResponse>(response => response.Groups = complete(response.Groups));
    }

    public async ValueTask<StreamsGroupDescribeResponse> HandleAsync(
        RequestContext context, StreamsGroupDescribeRequest request, CancellationToken token)
    {
        DescribedGroup[] described = await groups.DescribeAsync<DescribedGroup>(
            context, request.GroupIds, StreamsGroupProtocol.IsOn(cluster),
            (shard, step, id, reply) => shard.StreamsGroupDescribe(step, id, reply, request.IncludeTopologyDescription),
            static (id, error) => new() { GroupId = id, ErrorCode = error },
            static (group, version) => group.SizeOf(version)).WithoutHostPool();
        foreach (DescribedGroup group in described.Where(group => request.IncludeAuthorizedOperations && group.ErrorCode == ErrorCode.None))
        {
            group.AuthorizedOperations = AuthorizedOperations.EveryGroupOperation;
        }

        return new() { Groups = described };
    }
}
