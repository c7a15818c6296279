using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>
/// AddOffsetsToTxn (key 25), v0-v4: adds a group's offsets partition to a producer's transaction (KIP-98). v2 adds PRODUCER_FENCED. Clients
/// of transactions v2 skip this request, because TxnOffsetCommit v5 adds the partition (KIP-890).
/// </summary>
public sealed class AddOffsetsToTxnHandler(TransactionCoordinator coordinator, ClusterView cluster)
    : IRequestHandler<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>
{
    private const short FencedVersion = 2;

    public AuthorizationResult<AddOffsetsToTxnResponse> Authorize(RequestContext context, AddOffsetsToTxnRequest request)
    {
        if (!context.MayTransact(AclOperation.Write, request.TransactionalId))
        {
            return new AddOffsetsToTxnResponse { ErrorCode = ErrorCode.TransactionalIdAuthorizationFailed };
        }

        return context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new AddOffsetsToTxnResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };
    }

    public async ValueTask<AddOffsetsToTxnResponse> HandleAsync(
        RequestContext context, AddOffsetsToTxnRequest request, CancellationToken token)
    {
        TopicPartition partition = TransactionRequests.OffsetsPartition(
            cluster.Image, cluster.BrokerValues().Get(GroupCoordinatorDefinitions.OffsetsTopicNumPartitions), request.GroupId);
        ErrorCode error = await coordinator.AddPartitionsAsync(
            new ProducerClaim(request.TransactionalId, request.ProducerId, request.ProducerEpoch), [partition], clientVersion: 0,
            mayWait: true, token).WithoutHostPool();
        return new AddOffsetsToTxnResponse { ErrorCode = TransactionRequests.Fencing(error, context.ApiVersion >= FencedVersion) };
    }
}
