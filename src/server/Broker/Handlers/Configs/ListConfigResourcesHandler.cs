using System.Globalization;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>
/// ListConfigResources (74): names of resources that have or may have properties (KIP-1142). v0 lists client metrics subscriptions
/// only (KIP-714); v1 lists the kinds that are named, or all; an unknown kind is UNSUPPORTED_VERSION.
/// </summary>
public sealed class ListConfigResourcesHandler(ClusterView cluster)
    : IRequestHandler<ListConfigResourcesRequest, ListConfigResourcesResponse>
{
    private static readonly ConfigResourceType[] Kinds =
    [
        ConfigResourceType.Topic, ConfigResourceType.Broker, ConfigResourceType.BrokerLogger, ConfigResourceType.ClientMetrics,
        ConfigResourceType.Group,
    ];

    public AuthorizationResult<ListConfigResourcesResponse> Authorize(RequestContext context, ListConfigResourcesRequest request) =>
        context.MayCluster(AclOperation.DescribeConfigs) ? default
        : new ListConfigResourcesResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public ValueTask<ListConfigResourcesResponse> HandleAsync(
        RequestContext context, ListConfigResourcesRequest request, CancellationToken token)
    {
        ConfigResourceType[] wanted = context.ApiVersion == 0 ? [ConfigResourceType.ClientMetrics]
            : request.ResourceTypes.Length == 0 ? Kinds
            : [.. request.ResourceTypes.Select(static kind => (ConfigResourceType)kind).Distinct()];
        if (wanted.Except(Kinds).Any())
        {
            return ValueTask.FromResult(new ListConfigResourcesResponse { ErrorCode = ErrorCode.UnsupportedVersion });
        }

        MetadataImage image = cluster.Image;
        return ValueTask.FromResult(new ListConfigResourcesResponse
        {
            ConfigResources =
            [
                .. wanted.SelectMany(kind =>
                    NamesOf(image, kind)
                    .Select(name => new ListConfigResourcesResponse.ConfigResource { ResourceName = name, ResourceType = (sbyte)kind })),
            ],
        });
    }

    private static IEnumerable<string> NamesOf(MetadataImage image, ConfigResourceType kind) => kind switch
    {
        ConfigResourceType.Topic => image.TopicsByName.Keys,
        ConfigResourceType.Broker or ConfigResourceType.BrokerLogger =>
            image.Brokers.Values.Where(static broker => !broker.IsFenced)
                .Select(static broker => broker.Id.ToString(CultureInfo.InvariantCulture)),
        _ => image.Configs.Keys.Where(resource => resource.Type == kind).Select(static resource => resource.Name),
    };
}
