using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordination.Groups;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.ConsumerGroupDescribeResponse;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// ConsumerGroupDescribe (69), v0-v1 (KIP-848): state, epochs, members and assignments of consumer groups; any other group is
/// GROUP_ID_NOT_FOUND. v1 tells members that speak the classic protocol apart (KIP-1099). UNSUPPORTED_VERSION for every group while the
/// protocol is off.
/// </summary>
public sealed class ConsumerGroupDescribeHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>
{
    public async ValueTask<ConsumerGroupDescribeResponse> HandleAsync(
        RequestContext context, ConsumerGroupDescribeRequest request, CancellationToken token)
    {
        GroupClient client = context.Client();
        DescribedGroup[] described = await groups.DescribeAsync<DescribedGroup>(
            request.GroupIds, ConsumerGroupProtocol.IsOn(cluster),
            (shard, step, id, reply) => shard.ConsumerGroupDescribe(step, client, id, reply),
            static (id, error) => new() { GroupId = id, ErrorCode = error });
        foreach (DescribedGroup group in described.Where(group => request.IncludeAuthorizedOperations && group.ErrorCode == ErrorCode.None))
            group.AuthorizedOperations = AuthorizedOperations.EveryGroupOperation;
        return new() { Groups = described };
    }
}
