using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.DescribeGroupsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// DescribeGroups (15), v0-v6: state and members of classic groups. v3 authorized operations on request (KIP-430), v4 static members
/// (KIP-345). An unknown group is Dead without an error up to v5, and GROUP_ID_NOT_FOUND from v6 (KIP-1043).
/// </summary>
public sealed class DescribeGroupsHandler(CoordinatorRuntime<GroupShard> groups)
    : IRequestHandler<DescribeGroupsRequest, DescribeGroupsResponse>
{
    public AuthorizationResult<DescribeGroupsResponse> Authorize(RequestContext context, DescribeGroupsRequest request)
    {
        (request.Groups, var complete) = GroupAuthorization.SplitDescribable<DescribeGroupsResponse.DescribedGroup>(
            context, request.Groups, static (id, code, _) => new() { GroupId = id, ErrorCode = code },
            static (group, rights) => group.AuthorizedOperations = rights(group.AuthorizedOperations), static group => (group.GroupId, []));
        return new Action<DescribeGroupsResponse>(response => response.Groups = complete(response.Groups));
    }

    public async ValueTask<DescribeGroupsResponse> HandleAsync(
        RequestContext context, DescribeGroupsRequest request, CancellationToken token)
    {
        GroupClient client = context.Client();
        DescribedGroup[] described = await groups.ReadEachAsync<string, DescribedGroup>(
            context, request.Groups,
            static groupId => groupId,
            (shard, step, groupId, reply) => shard.DescribeGroups(step, client, groupId, reply),
            static (groupId, error) => new() { GroupId = groupId, ErrorCode = error },
            static (group, version) => group.SizeOf(version)).WithoutHostPool();
        if (request.IncludeAuthorizedOperations)
        {
            foreach (DescribedGroup group in described)
            {
                group.AuthorizedOperations = group.ErrorCode == ErrorCode.None
                    ? AuthorizedOperations.EveryGroupOperation : AuthorizedOperations.Omitted;
            }
        }

        return new() { Groups = described };
    }
}
