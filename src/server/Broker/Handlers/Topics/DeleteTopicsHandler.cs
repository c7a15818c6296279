using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.DeleteTopicsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Topics;

/// <summary>
/// DeleteTopics (20): deletes topics by name, from v6 also by id (KIP-516). With delete.topic.enable=false v1 and v2 get
/// INVALID_REQUEST, later versions TOPIC_DELETION_DISABLED (KIP-322). v5+: error texts, THROTTLING_QUOTA_EXCEEDED (KIP-599).
/// </summary>
public sealed class DeleteTopicsHandler(ControllerShell controller, ClusterView cluster)
    : IRequestHandler<DeleteTopicsRequest, DeleteTopicsResponse>
{
    private const short FirstVersionWithDeletionDisabled = 3;
    private const short FirstVersionWithStrictQuota = 5;

    /// <summary>
    /// Requires DELETE on the cluster or on each topic. Whether a topic exists, and the name for an id, are revealed only with DESCRIBE.
    /// </summary>
    public AuthorizationResult<DeleteTopicsResponse> Authorize(RequestContext context, DeleteTopicsRequest request)
    {
        if (context.MayQuietly(AclOperation.Delete, AclResourceType.Cluster)) return default;
        List<(string? Name, Uuid Id)> refused = [];
        request.Topics = [.. request.Topics.Where(topic => Keep(topic.Name, topic.TopicId))];
        request.TopicNames = [.. request.TopicNames.Where(name => Keep(name, default))];
        DeletableTopicResult[] refusals =
            refused.CountBy(static entry => entry)
                .ToArray(entry => RefuseDeletion(context, entry.Key.Name, entry.Key.Id, entry.Value > 1));
        return new Action<DeleteTopicsResponse>(response => response.Responses = [.. response.Responses, .. refusals]);

        // A missing topic needs the permission too: it may exist by the time the controller runs the command.
        bool Keep(string? requestedName, Uuid id)
        {
            bool isAllowed = (id == default ? requestedName : cluster.Image.Topic(id)?.Name) is { } name
                && (id != default || context.MayTopic(AclOperation.Describe, name)) && context.MayTopic(AclOperation.Delete, name);
            if (!isAllowed) refused.Add((requestedName, id));
            return isAllowed;
        }
    }

    public async ValueTask<DeleteTopicsResponse> HandleAsync(RequestContext context, DeleteTopicsRequest request, CancellationToken token)
    {
        DeleteTopicsResponse response = await TopicChange.RunAsync(
            controller, context, FirstVersionWithStrictQuota, (active, quota) => active.DeleteTopics(request, quota), token)
                .WithoutHostPool();
        if (context.ApiVersion < FirstVersionWithDeletionDisabled)
        {
            foreach (DeleteTopicsResponse.DeletableTopicResult result in response.Responses)
            {
                if (result.ErrorCode == ErrorCode.TopicDeletionDisabled) result.ErrorCode = ErrorCode.InvalidRequest;
            }
        }

        return response;
    }

    private DeletableTopicResult RefuseDeletion(RequestContext context, string? requestedName, Uuid id, bool isTwice)
    {
        string? name = requestedName ?? cluster.Image.Topic(id)?.Name;
        (ErrorCode code, string? reportedName) = isTwice || (requestedName is null) == (id == default)
            ? (ErrorCode.InvalidRequest, requestedName)
            : name is null ? (ErrorCode.UnknownTopicId, null)
            : !context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, name) ? (ErrorCode.TopicAuthorizationFailed, requestedName)
            : (cluster.Image.Topic(name) is null ? ErrorCode.UnknownTopicOrPartition : ErrorCode.TopicAuthorizationFailed, name);
        return new DeletableTopicResult { Name = reportedName, TopicId = id, ErrorCode = code, ErrorMessage = code.Text() };
    }
}
