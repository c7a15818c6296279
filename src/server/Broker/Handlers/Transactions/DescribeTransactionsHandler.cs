using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>
/// DescribeTransactions (key 65), v0: state, producer and partitions of transactional ids that are coordinated here (KIP-664).
/// TRANSACTIONAL_ID_NOT_FOUND for an unknown one, NOT_COORDINATOR for one of another broker.
/// </summary>
public sealed class DescribeTransactionsHandler(TransactionCoordinator coordinator)
    : IRequestHandler<DescribeTransactionsRequest, DescribeTransactionsResponse>
{
    public AuthorizationResult<DescribeTransactionsResponse> Authorize(RequestContext context, DescribeTransactionsRequest request)
    {
        (request.TransactionalIds, string[] refused) = Split(
            request.TransactionalIds, id => context.MayTransact(AclOperation.Describe, id));
        return new Action<DescribeTransactionsResponse>(response =>
        {
            foreach (DescribeTransactionsResponse.TransactionStateData state in response.TransactionStates)
            {
                state.Topics = [.. state.Topics.Where(topic => context.MayTopic(AclOperation.Describe, topic.Topic))];
            }

            response.TransactionStates =
            [
                .. response.TransactionStates,
                .. refused.ToArray(static id => new DescribeTransactionsResponse.TransactionStateData
                {
                    TransactionalId = id, ErrorCode = ErrorCode.TransactionalIdAuthorizationFailed,
                }),
            ];
        });
    }

    public async ValueTask<DescribeTransactionsResponse> HandleAsync(
        RequestContext context, DescribeTransactionsRequest request, CancellationToken token) =>
        new()
        {
            TransactionStates = await context.CollectAsync(
                request.TransactionalIds, coordinator.DescribeAsync, static (state, version) => state.SizeOf(version)).WithoutHostPool(),
        };
}
