using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Topics;

/// <summary>
/// CreateTopics (19): creates topics, each independently; the response is sent when they are committed and this broker serves them. v4+: -1
/// partitions or replicas take the broker's defaults, which earlier versions get too (KIP-464). v5+: counts and every property of the new
/// topic (KIP-525). v6+: THROTTLING_QUOTA_EXCEEDED (KIP-599). v7: topic id (KIP-516). More than 10,000 partitions in a request are
/// POLICY_VIOLATION.
/// </summary>
public sealed class CreateTopicsHandler(ControllerShell controller) : IRequestHandler<CreateTopicsRequest, CreateTopicsResponse>
{
    private const short FirstVersionWithStrictQuota = 6;

    /// <summary>CREATE on the cluster, else on each topic. The settings of a new topic are shown with DESCRIBE_CONFIGS only.</summary>
    public AuthorizationResult<CreateTopicsResponse> Authorize(RequestContext context, CreateTopicsRequest request)
    {
        CreateTopicsRequest.CreatableTopic[] refused = [];
        if (!context.MayQuietly(AclOperation.Create, AclResourceType.Cluster))
        {
            (request.Topics, refused) = Split(request.Topics, topic => context.MayTopic(AclOperation.Create, topic.Name));
        }

        HashSet<string> invalid = [TopicName.ClusterMetadata, .. Duplicates(refused.Select(static topic => topic.Name))];
        return new Action<CreateTopicsResponse>(response =>
        {
            foreach (CreateTopicsResponse.CreatableTopicResult topic in response.Topics)
            {
                if (topic.ErrorCode != ErrorCode.None
                    || context.MayQuietly(AclOperation.DescribeConfigs, AclResourceType.Topic, topic.Name))
                {
                    continue;
                }

                topic.TopicConfigErrorCode = ErrorCode.TopicAuthorizationFailed;
                topic.NumPartitions = topic.ReplicationFactor = -1;
                topic.Configs = [];
            }

            response.Topics =
            [
                .. response.Topics,
                .. from name in refused.Select(static topic => topic.Name).Distinct(StringComparer.Ordinal)
                   let code = invalid.Contains(name) ? ErrorCode.InvalidRequest : ErrorCode.TopicAuthorizationFailed
                   let text = invalid.Contains(name) ? code.Text() : "Authorization failed."
                   select new CreateTopicsResponse.CreatableTopicResult { Name = name, ErrorCode = code, ErrorMessage = text },
            ];
        });
    }

    public ValueTask<CreateTopicsResponse> HandleAsync(RequestContext context, CreateTopicsRequest request, CancellationToken token)
    {
        // The response lists the properties of each topic.
        const int PropertiesPerTopic = 32;
        context.ChargeParts(request.Topics.Length * PropertiesPerTopic);
        return TopicChange.RunAsync(
            controller, context, FirstVersionWithStrictQuota, (active, quota) => active.CreateTopics(request, quota), token);
    }
}
