using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.DeleteShareGroupStateResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// DeleteShareGroupState (86), v0 (KIP-932): a group coordinator deletes a group's state from this share coordinator; missing state is not
/// an error. NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS.
/// </summary>
public sealed class DeleteShareGroupStateHandler(ShareStates states)
    : IRequestHandler<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>
{
    public bool MayOverlap => true;

    public AuthorizationResult<DeleteShareGroupStateResponse> Authorize(RequestContext context, DeleteShareGroupStateRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, Refuse);

    public async ValueTask<DeleteShareGroupStateResponse> HandleAsync(
        RequestContext context, DeleteShareGroupStateRequest request, CancellationToken token) => new()
        {
            Results = await ShareStateRequests.HandleEachAsync(
                request.GroupId, request.Topics.ToArray(static topic => (topic.TopicId, topic.Partitions)), DeleteAsync,
                static (id, partitions) => new DeleteStateResult { TopicId = id, Partitions = partitions }).WithoutHostPool(),
        };

    private async Task<PartitionResult> DeleteAsync(string groupId, Uuid topicId, DeleteShareGroupStateRequest.PartitionData requested)
    {
        SharePartitionKey key = new(groupId, topicId, requested.Partition);
        ShareStateResult response = await states.ExecuteLocalAsync(key, (shard, step, reply) => shard.Delete(step, key, reply))
            .WithoutHostPool();
        return new()
        {
            Partition = key.Partition,
            ErrorCode = response.Error,
            ErrorMessage = response.Message(),
        };
    }

    private static DeleteShareGroupStateResponse Refuse(DeleteShareGroupStateRequest request, ErrorCode code, string text) => new()
    {
        Results = request.Topics.ToArray(topic => new DeleteShareGroupStateResponse.DeleteStateResult
        {
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ToArray(partition => new DeleteShareGroupStateResponse.PartitionResult
            {
                Partition = partition.Partition,
                ErrorCode = code,
                ErrorMessage = text,
            }),
        }),
    };
}
