using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// ListGroups (16), v0-v5: the groups of all shards that this broker coordinates. v4 filters by state (KIP-518), v5 by type (KIP-848).
/// While any shard is loading the error is COORDINATOR_LOAD_IN_PROGRESS, so that clients never get a partial list.
/// </summary>
public sealed class ListGroupsHandler(CoordinatorRuntime<GroupShard> groups) : IRequestHandler<ListGroupsRequest, ListGroupsResponse>
{
    /// <summary>DESCRIBE on the cluster shows every group, else only those with DESCRIBE are shown.</summary>
    public AuthorizationResult<ListGroupsResponse> Authorize(RequestContext context, ListGroupsRequest request) =>
        context.MayQuietly(AclOperation.Describe, AclResourceType.Cluster) ? default : new Action<ListGroupsResponse>(
            response => response.Groups =
                [.. response.Groups.Where(group => context.MayQuietly(AclOperation.Describe, AclResourceType.Group, group.GroupId))]);

    public async ValueTask<ListGroupsResponse> HandleAsync(RequestContext context, ListGroupsRequest request, CancellationToken token)
    {
        GroupClient client = context.Client();
        ShardResult<ListGroupsResponse>[] results = await groups.ReadAllAsync<ListGroupsResponse>(
            (shard, step, reply) => shard.ListGroups(step, client, request, reply)).WithoutHostPool();
        foreach (ShardResult<ListGroupsResponse> response in results)
        {
            ErrorCode error = response.Response?.ErrorCode ?? response.Error;

            // A shard that moved away meanwhile is listed by its new coordinator.
            if (error is not (ErrorCode.None or ErrorCode.NotCoordinator)) return new() { ErrorCode = error };
        }

        return new() { Groups = [.. results.SelectMany(static response => response.Response?.Groups ?? [])] };
    }
}
