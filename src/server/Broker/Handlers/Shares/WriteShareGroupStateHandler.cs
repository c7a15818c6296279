using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.WriteShareGroupStateResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// WriteShareGroupState (85), v0-v1 (KIP-932): the leader of a share partition writes the delivery state of records to this share
/// coordinator. NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, INVALID_REQUEST without state, FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH.
/// </summary>
public sealed class WriteShareGroupStateHandler(ShareStates states)
    : IRequestHandler<WriteShareGroupStateRequest, WriteShareGroupStateResponse>
{
    public bool MayOverlap => true;

    public AuthorizationResult<WriteShareGroupStateResponse> Authorize(RequestContext context, WriteShareGroupStateRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, Refuse);

    public async ValueTask<WriteShareGroupStateResponse> HandleAsync(
        RequestContext context, WriteShareGroupStateRequest request, CancellationToken token) => new()
        {
            Results = await ShareStateRequests.HandleEachAsync(
                request.GroupId, request.Topics.ToArray(static topic => (topic.TopicId, topic.Partitions)), WriteAsync,
                static (id, partitions) => new WriteStateResult { TopicId = id, Partitions = partitions }).WithoutHostPool(),
        };

    private async Task<PartitionResult> WriteAsync(string groupId, Uuid topicId, WriteShareGroupStateRequest.PartitionData requested)
    {
        SharePartitionKey key = new(groupId, topicId, requested.Partition);
        ShareStateResult response = await states.ExecuteLocalAsync(key, (shard, step, reply) => shard.Write(step, key, requested, reply))
            .WithoutHostPool();
        return new() { Partition = key.Partition, ErrorCode = response.Error, ErrorMessage = response.Message() };
    }

    private static WriteShareGroupStateResponse Refuse(WriteShareGroupStateRequest request, ErrorCode code, string text) => new()
    {
        Results = request.Topics.ToArray(topic => new WriteShareGroupStateResponse.WriteStateResult
        {
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ToArray(partition => new WriteShareGroupStateResponse.PartitionResult
            {
                Partition = partition.Partition,
                ErrorCode = code,
                ErrorMessage = text,
            }),
        }),
    };
}
