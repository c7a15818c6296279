using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>FindUnread (20014): for each offset, the first record from there on that a consumer can get.</summary>
internal sealed class FindUnreadHandler(UnreadRecords records) : IRequestHandler<FindUnreadRequest, FindUnreadResponse>
{
    public AuthorizationResult<FindUnreadResponse> Authorize(RequestContext context, FindUnreadRequest request)
    {
        bool[] areAllowed = request.Partitions.ToArray(asked => context.MayTopic(AclOperation.Describe, asked.Topic));
        if (!areAllowed.Contains(false)) return default;
        request.Partitions = [.. request.Partitions.Where((_, index) => areAllowed[index])];
        return new Action<FindUnreadResponse>(response =>
        {
            Queue<FindUnreadResponse.PartitionData> results = new(response.Partitions);
            response.Partitions =
                areAllowed.ToArray(isAllowed => isAllowed ? results.Dequeue() : new() { ErrorCode = ErrorCode.TopicAuthorizationFailed });
        });
    }

    public ValueTask<FindUnreadResponse> HandleAsync(RequestContext context, FindUnreadRequest request, CancellationToken token) =>
        new(records.FindAsync(request));
}
