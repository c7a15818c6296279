using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.DeleteShareGroupOffsetsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// DeleteShareGroupOffsets (92), v0 (KIP-932): deletes an empty share group's offsets for topics. NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND;
/// UNKNOWN_TOPIC_OR_PARTITION per topic, also when the group has no offsets for it.
/// </summary>
public sealed class DeleteShareGroupOffsetsHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster, ShareStates states)
    : IRequestHandler<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>
{
    private const ErrorCode GroupRefused = ErrorCode.GroupAuthorizationFailed;

    public AuthorizationResult<DeleteShareGroupOffsetsResponse> Authorize(RequestContext context, DeleteShareGroupOffsetsRequest request)
    {
        if (!context.MayGroup(AclOperation.Delete, request.GroupId))
        {
            return new DeleteShareGroupOffsetsResponse { ErrorCode = GroupRefused, ErrorMessage = GroupRefused.Text() };
        }

        (request.Topics, DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic[] refused) = Split(
            request.Topics, topic => context.MayTopic(AclOperation.Read, topic.TopicName));
        if (refused.Length == 0) return default;
        return new Action<DeleteShareGroupOffsetsResponse>(response => response.Responses = response.ErrorCode != ErrorCode.None ? [] :
        [
            .. response.Responses,
            .. refused.ToArray(static topic => new DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic
            {
                TopicName = topic.TopicName,
                ErrorCode = ErrorCode.TopicAuthorizationFailed,
                ErrorMessage = ErrorCode.TopicAuthorizationFailed.Text(),
            }),
        ]);
    }

    public async ValueTask<DeleteShareGroupOffsetsResponse> HandleAsync(
        RequestContext context, DeleteShareGroupOffsetsRequest request, CancellationToken token)
    {
        if (ShareGroupProtocol.Check(cluster, request.GroupId) is var invalid && invalid != ErrorCode.None)
        {
            return new() { ErrorCode = invalid, ErrorMessage = invalid.Text() };
        }

        MetadataImage image = cluster.Image;
        HashSet<Uuid> ids = [.. request.Topics.Select(topic => image.Topic(topic.TopicName)?.Id).OfType<Uuid>()];
        ShardResult<SharePartitions> response = await groups.ExecuteAsync<SharePartitions>(
            request.GroupId, (shard, step, reply) => shard.BeginShareOffsetDeletion(step, request.GroupId, ids, reply)).WithoutHostPool();
        if (response.Response is not { Error: ErrorCode.None } begun)
        {
            return new() { ErrorCode = response.RefusedWith(), ErrorMessage = response.Message() };
        }

        Dictionary<Uuid, ErrorCode> deleted = await DeleteAsync(request.GroupId, begun.Partitions).WithoutHostPool();
        return new() { Responses = request.Topics.ToArray(topic => Of(topic.TopicName, image.Topic(topic.TopicName)?.Id, deleted)) };
    }

    private static DeleteShareGroupOffsetsResponseTopic Of(string name, Uuid? id, Dictionary<Uuid, ErrorCode> deleted)
    {
        if (id is { } known && deleted.TryGetValue(known, out ErrorCode error))
        {
            return new()
            {
                TopicName = name,
                TopicId = known,
                ErrorCode = error,
                ErrorMessage = error == ErrorCode.None ? null : error.Text(),
            };
        }

        return new()
        {
            TopicName = name,
            ErrorCode = ErrorCode.UnknownTopicOrPartition,
            ErrorMessage = id is null ? ErrorCode.UnknownTopicOrPartition.Text() : "There is no offset information to delete.",
        };
    }

    private async Task<Dictionary<Uuid, ErrorCode>> DeleteAsync(string groupId, IReadOnlyList<(Uuid Topic, int Partition)> partitions)
    {
        ShareStateResult[] results = await Task.WhenAll(partitions.ToArray(partition =>
            states.DeleteAsync(new(groupId, partition.Topic, partition.Partition)))).WithoutHostPool();
        Dictionary<Uuid, ErrorCode> deleted = partitions.Zip(results).GroupBy(static item => item.First.Topic).ToDictionary(
            static topic => topic.Key,
            static topic => topic.Select(static item => item.Second.Error).FirstOrDefault(static error => error != ErrorCode.None));
        HashSet<Uuid> done = [.. deleted.Where(static topic => topic.Value == ErrorCode.None).Select(static topic => topic.Key)];
        await groups.ExecuteAsync<SharePartitions>(
            groupId, (shard, step, reply) => shard.EndShareOffsetDeletion(step, groupId, done, reply)).WithoutHostPool();
        return deleted;
    }
}
