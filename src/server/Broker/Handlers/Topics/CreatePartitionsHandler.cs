using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Topics;

/// <summary>
/// CreatePartitions (37): raises the number of partitions of topics (KIP-195). INVALID_PARTITIONS when it would not rise,
/// INVALID_REPLICA_ASSIGNMENT for a bad list of replicas. v3+: THROTTLING_QUOTA_EXCEEDED (KIP-599).
/// </summary>
public sealed class CreatePartitionsHandler(ControllerShell controller) : IRequestHandler<CreatePartitionsRequest, CreatePartitionsResponse>
{
    private const short FirstVersionWithStrictQuota = 3;

    public AuthorizationResult<CreatePartitionsResponse> Authorize(RequestContext context, CreatePartitionsRequest request)
    {
        (request.Topics, CreatePartitionsRequest.CreatePartitionsTopic[] refused) = Split(
            request.Topics, topic => context.MayTopic(AclOperation.Alter, topic.Name));
        if (refused.Length == 0) return default;
        return new Action<CreatePartitionsResponse>(response => response.Results =
        [
            .. response.Results,
            .. refused.CountBy(static topic => topic.Name).ToArray(static named => new CreatePartitionsResponse.CreatePartitionsTopicResult
            {
                Name = named.Key,
                ErrorCode = named.Value > 1 ? ErrorCode.InvalidRequest : ErrorCode.TopicAuthorizationFailed,
                ErrorMessage = named.Value > 1 ? "Duplicate topic name." : null,
            }),
        ]);
    }

    public ValueTask<CreatePartitionsResponse> HandleAsync(
        RequestContext context, CreatePartitionsRequest request, CancellationToken token) =>
        TopicChange.RunAsync(
            controller, context, FirstVersionWithStrictQuota, (active, quota) => active.CreatePartitions(request, quota), token);
}
