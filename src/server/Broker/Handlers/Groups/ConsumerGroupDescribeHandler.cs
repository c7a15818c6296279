using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.ConsumerGroupDescribeResponse;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// ConsumerGroupDescribe (69), v0-v1 (KIP-848): state, epochs, members and assignments of consumer groups; any other group is
/// GROUP_ID_NOT_FOUND. v1 marks members that use the classic protocol (KIP-1099). UNSUPPORTED_VERSION for every group while the protocol is
/// disabled.
/// </summary>
public sealed class ConsumerGroupDescribeHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>
{
    public AuthorizationResult<ConsumerGroupDescribeResponse> Authorize(RequestContext context, ConsumerGroupDescribeRequest request)
    {
        if (!ConsumerGroupProtocol.IsOn(cluster)) return default;
        (request.GroupIds, var complete) = GroupAuthorization.SplitDescribable<ConsumerGroupDescribeResponse.DescribedGroup>(
            context, request.GroupIds, static (id, code, text) => new() { GroupId = id, ErrorCode = code, ErrorMessage = text },
            static (group, rights) => group.AuthorizedOperations = rights(group.AuthorizedOperations),
            static group => (group.GroupId, group.Members.SelectMany(static member =>
                member.Assignment.TopicPartitions.Concat(member.TargetAssignment.TopicPartitions))
                    .Select(static partitions => partitions.TopicName)));
        return new Action<ConsumerGroupDescribeResponse>(response => response.Groups = complete(response.Groups));
    }

    public async ValueTask<ConsumerGroupDescribeResponse> HandleAsync(
        RequestContext context, ConsumerGroupDescribeRequest request, CancellationToken token)
    {
        GroupClient client = context.Client();
        DescribedGroup[] described = await groups.DescribeAsync<DescribedGroup>(
            context, request.GroupIds, ConsumerGroupProtocol.IsOn(cluster),
            (shard, step, id, reply) => shard.ConsumerGroupDescribe(step, client, id, reply),
            static (id, error) => new() { GroupId = id, ErrorCode = error },
            static (group, version) => group.SizeOf(version)).WithoutHostPool();
        foreach (DescribedGroup group in described.Where(group => request.IncludeAuthorizedOperations && group.ErrorCode == ErrorCode.None))
        {
            group.AuthorizedOperations = AuthorizedOperations.EveryGroupOperation;
        }

        return new() { Groups = described };
    }
}
