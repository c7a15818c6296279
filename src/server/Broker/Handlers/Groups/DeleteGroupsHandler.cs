using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.DeleteGroupsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// DeleteGroups (42), v0-v3: deletes empty groups and their offsets. Each group is handled once and has its own error (NON_EMPTY_GROUP,
/// GROUP_ID_NOT_FOUND). A share group's state in the share coordinator is deleted first (KIP-932); if that fails, the group stays.
/// </summary>
public sealed class DeleteGroupsHandler(CoordinatorRuntime<GroupShard> groups, ShareStates shares)
    : IRequestHandler<DeleteGroupsRequest, DeleteGroupsResponse>
{
    public AuthorizationResult<DeleteGroupsResponse> Authorize(RequestContext context, DeleteGroupsRequest request)
    {
        (request.GroupsNames, string[] refused) = Split(request.GroupsNames, group => context.MayGroup(AclOperation.Delete, group));
        if (refused.Length == 0) return default;
        return new Action<DeleteGroupsResponse>(response => response.Results =
        [
            .. response.Results,
            .. refused.Distinct(StringComparer.Ordinal).ToArray(static group => new DeleteGroupsResponse.DeletableGroupResult
            {
                GroupId = group, ErrorCode = ErrorCode.GroupAuthorizationFailed,
            }),
        ]);
    }

    public async ValueTask<DeleteGroupsResponse> HandleAsync(RequestContext context, DeleteGroupsRequest request, CancellationToken token)
    {
        GroupClient client = context.Client();
        return new()
        {
            Results = await Task.WhenAll(
                request.GroupsNames.Distinct(StringComparer.Ordinal).ToArray(groupId => DeleteAsync(client, groupId))).WithoutHostPool(),
        };
    }

    private async Task<DeletableGroupResult> DeleteAsync(GroupClient client, string groupId)
    {
        ErrorCode error = await DeleteShareStateAsync(groupId).WithoutHostPool();
        if (error != ErrorCode.None) return new() { GroupId = groupId, ErrorCode = error };

        ShardResult<DeletableGroupResult> response = await groups.ExecuteAsync<DeletableGroupResult>(
            groupId, (shard, step, reply) => shard.DeleteGroups(step, client, groupId, reply)).WithoutHostPool();
        return response.Response ?? new() { GroupId = groupId, ErrorCode = response.Error };
    }

    private async Task<ErrorCode> DeleteShareStateAsync(string groupId)
    {
        ShardResult<SharePartitions> response = await groups.ExecuteAsync<SharePartitions>(
            groupId, (shard, step, reply) => shard.BeginShareDeletion(step, groupId, reply)).WithoutHostPool();
        if (response.Response is not { Error: ErrorCode.None } state) return response.Response?.Error ?? response.Error;

        ShareStateResult[] deleted = await Task.WhenAll(
            state.Partitions.ToArray(partition => shares.DeleteAsync(new(groupId, partition.Topic, partition.Partition))))
                .WithoutHostPool();
        return Array.Find(deleted, static partition =>
            partition.Error is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition))?.Error ?? ErrorCode.None;
    }
}
