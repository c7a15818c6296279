using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.ShareGroupDescribeResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// ShareGroupDescribe (77), v1 (KIP-932): state, epochs and members of share groups; any other group is GROUP_ID_NOT_FOUND.
/// UNSUPPORTED_VERSION for every group while the feature is off.
/// </summary>
public sealed class ShareGroupDescribeHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<ShareGroupDescribeRequest, ShareGroupDescribeResponse>
{
    public AuthorizationResult<ShareGroupDescribeResponse> Authorize(RequestContext context, ShareGroupDescribeRequest request)
    {
        if (!ShareGroupProtocol.IsOn(cluster)) return default;
        (request.GroupIds, var complete) = GroupAuthorization.SplitDescribable<ShareGroupDescribeResponse.DescribedGroup>(
            context, request.GroupIds, static (id, code, text) => new() { GroupId = id, ErrorCode = code, ErrorMessage = text },
            static (group, rights) => group.AuthorizedOperations = rights(group.AuthorizedOperations),
            static group => (group.GroupId, group.Members.SelectMany(static member => member.Assignment.TopicPartitions)
                .Select(static partitions => partitions.TopicName)));
        return new Action<ShareGroupDescribeResponse>(response => response.Groups = complete(response.Groups));
    }

    public async ValueTask<ShareGroupDescribeResponse> HandleAsync(
        RequestContext context, ShareGroupDescribeRequest request, CancellationToken token)
    {
        DescribedGroup[] described = await groups.DescribeAsync<DescribedGroup>(
            context, request.GroupIds, ShareGroupProtocol.IsOn(cluster),
            static (shard, step, id, reply) => shard.ShareGroupDescribe(step, id, reply),
            static (id, error) => new() { GroupId = id, ErrorCode = error },
            static (group, version) => group.SizeOf(version)).WithoutHostPool();
        foreach (DescribedGroup group in described.Where(group => request.IncludeAuthorizedOperations && group.ErrorCode == ErrorCode.None))
        {
            group.AuthorizedOperations = AuthorizedOperations.EveryGroupOperation;
        }

        return new() { Groups = described };
    }
}
