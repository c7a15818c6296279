using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.ReadShareGroupStateResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// ReadShareGroupState (84), v0 (KIP-932): the leader of a share partition reads its full state from this share coordinator.
/// NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, INVALID_REQUEST without state, FENCED_LEADER_EPOCH.
/// </summary>
public sealed class ReadShareGroupStateHandler(ShareStates states)
    : IRequestHandler<ReadShareGroupStateRequest, ReadShareGroupStateResponse>
{
    public bool MayOverlap => true;

    public AuthorizationResult<ReadShareGroupStateResponse> Authorize(RequestContext context, ReadShareGroupStateRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, Refuse);

    public async ValueTask<ReadShareGroupStateResponse> HandleAsync(
        RequestContext context, ReadShareGroupStateRequest request, CancellationToken token) => new()
        {
            Results = await ShareStateRequests.HandleEachAsync(
                request.GroupId, request.Topics.ToArray(static topic => (topic.TopicId, topic.Partitions)), ReadAsync,
                static (id, partitions) => new ReadStateResult { TopicId = id, Partitions = partitions }).WithoutHostPool(),
        };

    private async Task<PartitionResult> ReadAsync(string groupId, Uuid topicId, ReadShareGroupStateRequest.PartitionData requested)
    {
        SharePartitionKey key = new(groupId, topicId, requested.Partition);
        ShareStateResult response = await states.ExecuteLocalAsync(
            key, (shard, step, reply) => shard.Read(step, key, requested.LeaderEpoch, reply)).WithoutHostPool();
        return new()
        {
            Partition = key.Partition,
            ErrorCode = response.Error,
            ErrorMessage = response.Message(),
            StateEpoch = response.State.StateEpoch,
            StartOffset = response.Error == ErrorCode.None ? response.State.StartOffset : 0,
            StateBatches = response.State.Batches.ToArray(static batch => new StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = batch.DeliveryState,
                DeliveryCount = batch.DeliveryCount,
            }),
        };
    }

    private static ReadShareGroupStateResponse Refuse(ReadShareGroupStateRequest request, ErrorCode code, string text) => new()
    {
        Results = request.Topics.ToArray(topic => new ReadShareGroupStateResponse.ReadStateResult
        {
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ToArray(partition => new ReadShareGroupStateResponse.PartitionResult
            {
                Partition = partition.Partition,
                ErrorCode = code,
                ErrorMessage = text,
            }),
        }),
    };
}
