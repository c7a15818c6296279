using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.WriteShareGroupStateResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// WriteShareGroupState (85), v0-v1 (KIP-932): the leader of a shared partition has this share coordinator keep what members did with
/// records. NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, INVALID_REQUEST without state, FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH.
/// </summary>
public sealed class WriteShareGroupStateHandler(ShareStates states)
    : IRequestHandler<WriteShareGroupStateRequest, WriteShareGroupStateResponse>
{
    public bool MayOverlap => true;

    public async ValueTask<WriteShareGroupStateResponse> HandleAsync(
        RequestContext context, WriteShareGroupStateRequest request, CancellationToken token) => new()
        {
            // As Kafka does: who names no group or no partition has no answer for it.
            Results = await Task.WhenAll(request.Topics
                .Where(topic => request.GroupId.Length > 0 && topic.Partitions.Length > 0)
                .Select(async topic => new WriteStateResult
                {
                    TopicId = topic.TopicId,
                    Partitions = await Task.WhenAll(topic.Partitions.Select(partition =>
                        WriteAsync(new(request.GroupId, topic.TopicId, partition.Partition), partition))).ConfigureAwait(false),
                })),
        };

    private async Task<PartitionResult> WriteAsync(SharePartitionKey key, WriteShareGroupStateRequest.PartitionData asked)
    {
        ShareStateAnswer answer = await states.AskHereAsync(key, (shard, step, reply) => shard.Write(step, key, asked, reply))
            .ConfigureAwait(false);
        return new() { Partition = key.Partition, ErrorCode = answer.Error, ErrorMessage = answer.Message() };
    }
}
