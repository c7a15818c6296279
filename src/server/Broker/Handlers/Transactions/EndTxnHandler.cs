using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>
/// EndTxn (key 26), v0-v5: commits or aborts a producer's transaction. The response is sent once the outcome is final; the markers are
/// written afterwards. v2 adds PRODUCER_FENCED. v5 bumps the producer epoch, or assigns a new id when the epochs are exhausted, and uses
/// the epoch to distinguish a retry from the next transaction (KIP-890).
/// </summary>
public sealed class EndTxnHandler(TransactionCoordinator coordinator) : IRequestHandler<EndTxnRequest, EndTxnResponse>
{
    private const short FencedVersion = 2;
    private const short EpochBumpVersion = 5;

    public AuthorizationResult<EndTxnResponse> Authorize(RequestContext context, EndTxnRequest request) =>
        context.MayTransact(AclOperation.Write, request.TransactionalId)
            ? default : new EndTxnResponse { ErrorCode = ErrorCode.TransactionalIdAuthorizationFailed };

    public async ValueTask<EndTxnResponse> HandleAsync(RequestContext context, EndTxnRequest request, CancellationToken token)
    {
        ProducerClaim claim = new(request.TransactionalId, request.ProducerId, request.ProducerEpoch);
        ProducerResult response = await coordinator.EndAsync(claim, request.Committed, context.ApiVersion >= EpochBumpVersion, token)
            .WithoutHostPool();
        return new EndTxnResponse
        {
            ErrorCode = TransactionRequests.Fencing(response.Error, context.ApiVersion >= FencedVersion),
            ProducerId = response.ProducerId,
            ProducerEpoch = response.ProducerEpoch,
        };
    }
}
