using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// DescribeProducers (key 61), v0: a partition's producer state, with each producer's last sequence and open transaction (KIP-664).
/// Followers respond too, because tools that look for hanging transactions compare replicas.
/// </summary>
public sealed class DescribeProducersHandler(PartitionHost host) : IRequestHandler<DescribeProducersRequest, DescribeProducersResponse>
{
    public AuthorizationResult<DescribeProducersResponse> Authorize(RequestContext context, DescribeProducersRequest request)
    {
        (request.Topics, DescribeProducersRequest.TopicRequest[] refused) = Split(
            request.Topics, topic => !TopicName.IsValid(topic.Name) || context.MayTopic(AclOperation.Read, topic.Name));
        if (refused.Length == 0) return default;
        return new Action<DescribeProducersResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.ToArray(static topic => new DescribeProducersResponse.TopicResponse
            {
                Name = topic.Name,
                Partitions = topic.PartitionIndexes.ToArray(static index => new DescribeProducersResponse.PartitionResponse
                {
                    PartitionIndex = index,
                    ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    ErrorMessage = ErrorCode.TopicAuthorizationFailed.Text(),
                }),
            }),
        ]);
    }

    public ValueTask<DescribeProducersResponse> HandleAsync(
        RequestContext context, DescribeProducersRequest request, CancellationToken token) =>
        new(new DescribeProducersResponse
        {
            Topics = request.Topics.ToArray(topic => new DescribeProducersResponse.TopicResponse
            {
                Name = topic.Name,
                Partitions = topic.PartitionIndexes.ToArray(index =>
                {
                    DescribeProducersResponse.PartitionResponse partition = Describe(topic.Name, index);
                    context.Memory?.Charge(2L * partition.SizeOf(context.ApiVersion));
                    return partition;
                }),
            }),
        });

    private DescribeProducersResponse.PartitionResponse Describe(string topic, int index)
    {
        DescribeProducersResponse.PartitionResponse response = new() { PartitionIndex = index };
        if (TopicName.FindProblem(topic) is { } problem)
        {
            response.ErrorCode = ErrorCode.InvalidTopicException;
            response.ErrorMessage = problem;
            return response;
        }

        response.ErrorCode = host.Find(topic, index, out Partition? partition);
        if (partition is not null) response.ErrorCode = partition.View(-1, mustLead: false, ReadLimit.LogEnd).Error;
        if (partition is null || response.ErrorCode != ErrorCode.None)
        {
            // Kafka sends an error message for an unknown topic, but not for an unknown partition of a known topic.
            response.ErrorMessage = host.Image.Topic(topic) is null ? response.ErrorCode.Text() : null;
            return response;
        }

        response.ActiveProducers = partition.Log.Producers.Active().ToArray(producer => new DescribeProducersResponse.ProducerState
        {
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            LastSequence = producer.LastSequence,
            LastTimestamp = producer.TimestampMs,
            CoordinatorEpoch = producer.CoordinatorEpoch,
            CurrentTxnStartOffset = producer.TransactionFirstOffset,
        });
        return response;
    }
}
