using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.WriteTxnMarkersRequest;
using static KafkaCompatBroker.Protocol.Messages.WriteTxnMarkersResponse;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>
/// WriteTxnMarkers (key 27), v1-v2: a coordinator, or an operator (KIP-664), ends transactions in partitions that this broker leads.
/// Responds when the markers are committed. TRANSACTION_COORDINATOR_FENCED for an older coordinator epoch, INVALID_PRODUCER_EPOCH for an
/// older producer epoch. v2 carries the transaction version; with transactions v2 a marker ends only transactions of lower epochs
/// (KIP-1228).
/// </summary>
public sealed class WriteTxnMarkersHandler(MarkerWriter writer) : IRequestHandler<WriteTxnMarkersRequest, WriteTxnMarkersResponse>
{
    /// <summary>A coordinator sends a producer's next marker only when the previous one has its response.</summary>
    public bool MayOverlap => true;

    /// <summary>For brokers, and for operators who end a hanging transaction.</summary>
    public AuthorizationResult<WriteTxnMarkersResponse> Authorize(RequestContext context, WriteTxnMarkersRequest request)
    {
        if (context.MayQuietly(AclOperation.Alter, AclResourceType.Cluster) || context.MayCluster(AclOperation.ClusterAction))
        {
            return default;
        }

        return new WriteTxnMarkersResponse
        {
            Markers = request.Markers.ToArray(static marker => new WriteTxnMarkersResponse.WritableTxnMarkerResult
            {
                ProducerId = marker.ProducerId,
                Topics = marker.Topics.ToArray(static topic => new WriteTxnMarkersResponse.WritableTxnMarkerTopicResult
                {
                    Name = topic.Name,
                    Partitions = topic.PartitionIndexes.ToArray(static index => new WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult
                    {
                        PartitionIndex = index,
                        ErrorCode = ErrorCode.ClusterAuthorizationFailed,
                    }),
                }),
            }),
        };
    }

    public async ValueTask<WriteTxnMarkersResponse> HandleAsync(
        RequestContext context, WriteTxnMarkersRequest request, CancellationToken token) =>
        new() { Markers = await Task.WhenAll(request.Markers.ToArray(WriteAsync)).WithoutHostPool() };

    private async Task<WritableTxnMarkerResult> WriteAsync(WritableTxnMarker requested)
    {
        TransactionMarker marker = new(
            requested.ProducerId, requested.ProducerEpoch, requested.CoordinatorEpoch, requested.TransactionResult,
            requested.TransactionVersion);
        return new WritableTxnMarkerResult
        {
            ProducerId = requested.ProducerId,
            Topics = await Task.WhenAll(requested.Topics.ToArray(topic => WriteAsync(topic, marker))).WithoutHostPool(),
        };
    }

    private async Task<WritableTxnMarkerTopicResult> WriteAsync(WritableTxnMarkerTopic topic, TransactionMarker marker) => new()
    {
        Name = topic.Name,
        Partitions = await Task.WhenAll(topic.PartitionIndexes.ToArray(async index => new WritableTxnMarkerPartitionResult
        {
            PartitionIndex = index,
            ErrorCode = await writer.WriteAsync(new TopicPartition(topic.Name, index), marker).WithoutHostPool(),
        })).WithoutHostPool(),
    };
}
