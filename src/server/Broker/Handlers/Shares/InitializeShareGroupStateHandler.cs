using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.InitializeShareGroupStateResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// InitializeShareGroupState (83), v0 (KIP-932): a group coordinator initializes share partitions in this share coordinator.
/// NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, UNKNOWN_TOPIC_OR_PARTITION, FENCED_STATE_EPOCH.
/// </summary>
public sealed class InitializeShareGroupStateHandler(ShareStates states)
    : IRequestHandler<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>
{
    public bool MayOverlap => true;

    public AuthorizationResult<InitializeShareGroupStateResponse> Authorize(
        RequestContext context, InitializeShareGroupStateRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, Refuse);

    public async ValueTask<InitializeShareGroupStateResponse> HandleAsync(
        RequestContext context, InitializeShareGroupStateRequest request, CancellationToken token) => new()
        {
            Results = await ShareStateRequests.HandleEachAsync(
                request.GroupId, request.Topics.ToArray(static topic => (topic.TopicId, topic.Partitions)), InitializeAsync,
                static (id, partitions) => new InitializeStateResult { TopicId = id, Partitions = partitions }).WithoutHostPool(),
        };

    private async Task<PartitionResult> InitializeAsync(
        string groupId, Uuid topicId, InitializeShareGroupStateRequest.PartitionData requested)
    {
        SharePartitionKey key = new(groupId, topicId, requested.Partition);
        ShareStateResult response = await states.ExecuteLocalAsync(
            key, (shard, step, reply) => shard.Initialize(step, key, requested.StateEpoch, requested.StartOffset, reply)).WithoutHostPool();
        return new()
        {
            Partition = key.Partition,
            ErrorCode = response.Error,
            ErrorMessage = response.Message(),
        };
    }

    private static InitializeShareGroupStateResponse Refuse(InitializeShareGroupStateRequest request, ErrorCode code, string text) => new()
    {
        Results = request.Topics.ToArray(topic => new InitializeShareGroupStateResponse.InitializeStateResult
        {
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ToArray(partition => new InitializeShareGroupStateResponse.PartitionResult
            {
                Partition = partition.Partition,
                ErrorCode = code,
                ErrorMessage = text,
            }),
        }),
    };
}
