using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.ReadShareGroupStateSummaryResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// ReadShareGroupStateSummary (87), v0-v1 (KIP-932): a broker reads a group's start offsets from this share coordinator. A partition
/// without state has start offset -1. NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, UNKNOWN_TOPIC_OR_PARTITION.
/// </summary>
public sealed class ReadShareGroupStateSummaryHandler(ShareStates states)
    : IRequestHandler<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>
{
    public AuthorizationResult<ReadShareGroupStateSummaryResponse> Authorize(
        RequestContext context, ReadShareGroupStateSummaryRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, Refuse);

    public async ValueTask<ReadShareGroupStateSummaryResponse> HandleAsync(
        RequestContext context, ReadShareGroupStateSummaryRequest request, CancellationToken token) => new()
        {
            Results = await ShareStateRequests.HandleEachAsync(
                request.GroupId, request.Topics.ToArray(static topic => (topic.TopicId, topic.Partitions)), ReadAsync,
                static (id, partitions) => new ReadStateSummaryResult { TopicId = id, Partitions = partitions }).WithoutHostPool(),
        };

    private async Task<PartitionResult> ReadAsync(string groupId, Uuid topicId, ReadShareGroupStateSummaryRequest.PartitionData requested)
    {
        SharePartitionKey key = new(groupId, topicId, requested.Partition);
        ShareStateResult response = await states.ExecuteLocalAsync(key, (shard, step, reply) => shard.ReadSummary(step, key, reply))
            .WithoutHostPool();
        return new()
        {
            Partition = key.Partition,
            ErrorCode = response.Error,
            ErrorMessage = response.Message(),
            StateEpoch = response.State.StateEpoch,
            LeaderEpoch = response.State.LeaderEpoch,
            StartOffset = response.Error == ErrorCode.None ? response.State.StartOffset : 0,
            DeliveryCompleteCount = response.State.DeliveryCompleteCount,
        };
    }

    private static ReadShareGroupStateSummaryResponse Refuse(
        ReadShareGroupStateSummaryRequest request, ErrorCode code, string text) => new()
        {
            Results = request.Topics.ToArray(topic => new ReadShareGroupStateSummaryResponse.ReadStateSummaryResult
            {
                TopicId = topic.TopicId,
                Partitions = topic.Partitions.ToArray(partition => new ReadShareGroupStateSummaryResponse.PartitionResult
                {
                    Partition = partition.Partition,
                    ErrorCode = code,
                    ErrorMessage = text,
                }),
            }),
        };
}
