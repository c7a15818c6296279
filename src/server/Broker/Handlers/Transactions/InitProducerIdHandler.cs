using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>
/// InitProducerId (key 22), v0-v5. Without a transactional id it returns a new producer id at epoch 0 (KIP-98), from blocks that the
/// controller allocates (KIP-730). With one it aborts any open transaction and bumps the epoch. v3 takes the producer's current id and
/// epoch (KIP-360); sending only one of them is INVALID_REQUEST. v4 adds PRODUCER_FENCED in place of INVALID_PRODUCER_EPOCH (KIP-588). v6
/// is unstable and served only with unstable.api.versions.enable: two-phase commit (KIP-939) needs transaction.two.phase.commit.enable,
/// otherwise it gets TRANSACTIONAL_ID_AUTHORIZATION_FAILED; keeping a prepared transaction is UNSUPPORTED_VERSION, as in Kafka 4.4.
/// </summary>
public sealed class InitProducerIdHandler(TransactionCoordinator coordinator, bool withUnstable)
    : IRequestHandler<InitProducerIdRequest, InitProducerIdResponse>
{
    private const short FencedVersion = 4;

    public ApiVersionRange Versions { get; } = withUnstable
        ? ApiVersionRange.Stable(ApiKey.InitProducerId) with { Highest = ApiTable.Find(ApiKey.InitProducerId)!.HighestVersion }
        : ApiVersionRange.Stable(ApiKey.InitProducerId);

    /// <summary>WRITE on the transactional id; without one IDEMPOTENT_WRITE on the cluster or WRITE on any topic.</summary>
    public AuthorizationResult<InitProducerIdResponse> Authorize(RequestContext context, InitProducerIdRequest request)
    {
        if (request.TransactionalId is { } id)
        {
            return context.MayTransact(AclOperation.Write, id)
                && (!request.Enable2Pc || context.MayTransact(AclOperation.TwoPhaseCommit, id))
                ? default : Refuse(ErrorCode.TransactionalIdAuthorizationFailed);
        }

        return context.MayQuietly(AclOperation.IdempotentWrite, AclResourceType.Cluster)
            || context.Authorizer.AllowsAnyResource(context, AclOperation.Write, AclResourceType.Topic)
            ? default : Refuse(ErrorCode.ClusterAuthorizationFailed);

        static InitProducerIdResponse Refuse(ErrorCode code) => new() { ErrorCode = code, ProducerEpoch = -1 };
    }

    public async ValueTask<InitProducerIdResponse> HandleAsync(
        RequestContext context, InitProducerIdRequest request, CancellationToken token)
    {
        bool hasHalf = request.ProducerId == TransactionState.NoProducerId != (request.ProducerEpoch == TransactionState.NoProducerEpoch);
        ProducerResult response = hasHalf
            ? new ProducerResult(ErrorCode.InvalidRequest)
            : await coordinator.InitProducerIdAsync(context, request, token).WithoutHostPool();
        return new InitProducerIdResponse
        {
            ErrorCode = TransactionRequests.Fencing(response.Error, context.ApiVersion >= FencedVersion),
            ProducerId = response.ProducerId,
            ProducerEpoch = response.ProducerEpoch,
        };
    }
}
