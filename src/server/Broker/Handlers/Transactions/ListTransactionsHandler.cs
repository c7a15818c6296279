using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>
/// ListTransactions (key 66), v0-v2: the transactions that this broker coordinates, filtered by state and producer id (KIP-664), v1 by
/// duration (KIP-994), v2 by a transactional id pattern (KIP-1152). An invalid pattern is INVALID_REGULAR_EXPRESSION. Unknown state filters
/// are listed in the response.
/// </summary>
public sealed class ListTransactionsHandler(TransactionCoordinator coordinator)
    : IRequestHandler<ListTransactionsRequest, ListTransactionsResponse>
{
    public AuthorizationResult<ListTransactionsResponse> Authorize(RequestContext context, ListTransactionsRequest request) =>
        new Action<ListTransactionsResponse>(response => response.TransactionStates = [.. response.TransactionStates.Where(state =>
            context.MayQuietly(AclOperation.Describe, AclResourceType.TransactionalId, state.TransactionalId))]);

    public async ValueTask<ListTransactionsResponse> HandleAsync(
        RequestContext context, ListTransactionsRequest request, CancellationToken token)
    {
        TransactionFilter filter;
        try
        {
            filter = new TransactionFilter(request);
        }
        catch (FormatException)
        {
            return new ListTransactionsResponse { ErrorCode = ErrorCode.InvalidRegularExpression };
        }

        ListTransactionsResponse response = await coordinator.ListAsync(filter).WithoutHostPool();
        response.UnknownStateFilters = filter.UnknownStates;
        return response;
    }
}
