using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.InitializeShareGroupStateResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// InitializeShareGroupState (83), v0 (KIP-932): a group coordinator has this share coordinator begin to keep the state of partitions.
/// NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, UNKNOWN_TOPIC_OR_PARTITION, FENCED_STATE_EPOCH.
/// </summary>
public sealed class InitializeShareGroupStateHandler(ShareStates states)
    : IRequestHandler<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>
{
    public bool MayOverlap => true;

    public async ValueTask<InitializeShareGroupStateResponse> HandleAsync(
        RequestContext context, InitializeShareGroupStateRequest request, CancellationToken token) => new()
        {
            // As Kafka does: who names no group or no partition has no answer for it.
            Results = await Task.WhenAll(request.Topics
                .Where(topic => request.GroupId.Length > 0 && topic.Partitions.Length > 0)
                .Select(async topic => new InitializeStateResult
                {
                    TopicId = topic.TopicId,
                    Partitions = await Task.WhenAll(topic.Partitions.Select(partition =>
                        InitializeAsync(new(request.GroupId, topic.TopicId, partition.Partition), partition))).ConfigureAwait(false),
                })),
        };

    private async Task<PartitionResult> InitializeAsync(SharePartitionKey key, InitializeShareGroupStateRequest.PartitionData asked)
    {
        ShareStateAnswer answer = await states.AskHereAsync(
            key, (shard, step, reply) => shard.Initialize(step, key, asked.StateEpoch, asked.StartOffset, reply)).ConfigureAwait(false);
        return new()
        {
            Partition = key.Partition,
            ErrorCode = answer.Error,
            ErrorMessage = answer.Message(),
        };
    }
}
