using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using IncrementalChange = KafkaCompatBroker.Protocol.Messages.IncrementalAlterConfigsRequest.AlterableConfig;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>
/// AlterConfigs (33): replaces all dynamic properties of a resource, so that concurrent changes overwrite each other;
/// IncrementalAlterConfigs took its place (KIP-339). A broker validates changes of its own properties before it forwards
/// them. All versions alike.
/// </summary>
public sealed class AlterConfigsHandler(IActiveController controller, ClusterView cluster)
    : IRequestHandler<AlterConfigsRequest, AlterConfigsResponse>
{
    public AuthorizationResult<AlterConfigsResponse> Authorize(RequestContext context, AlterConfigsRequest request)
    {
        (request.Resources, var refused) = ConfigAuthorization.SplitAlterable(
            context, request.Resources, static resource => (resource.ResourceType, resource.ResourceName),
            static resource => resource.Configs.Select(static config => config.Name));
        return new Action<AlterConfigsResponse>(response => response.Responses =
        [
            .. response.Responses,
            .. refused.ToArray(static refusal => new AlterConfigsResponse.AlterConfigsResourceResponse
            {
                ErrorCode = refusal.Code, ErrorMessage = refusal.Text, ResourceType = refusal.Type, ResourceName = refusal.Name,
            }),
        ]);
    }

    public async ValueTask<AlterConfigsResponse> HandleAsync(RequestContext context, AlterConfigsRequest request, CancellationToken token)
    {
        List<AlterConfigsRequest.AlterConfigsResource> accepted = [];
        List<AlterConfigsResponse.AlterConfigsResourceResponse> refused = [];
        foreach (AlterConfigsRequest.AlterConfigsResource resource in request.Resources)
        {
            if (await FindProblemAsync(context, resource).WithoutHostPool() is not { } problem)
            {
                accepted.Add(resource);
                continue;
            }

            refused.Add(new()
            {
                ErrorCode = ErrorCode.InvalidRequest,
                ErrorMessage = ConfigText.Abridge(problem),
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
            });
        }

        AlterConfigsRequest forwarded = new() { Resources = [.. accepted], ValidateOnly = request.ValidateOnly };
        AlterConfigsResponse response = accepted.Count == 0
            ? new() : await controller.AlterConfigsAsync(forwarded, context, token).WithoutHostPool();
        response.Responses = [.. response.Responses, .. refused];
        return response;
    }

    /// <summary>Validates a replacement as the incremental change that deletes the stored properties and sets the new ones.</summary>
    private ValueTask<string?> FindProblemAsync(RequestContext context, AlterConfigsRequest.AlterConfigsResource resource)
    {
        // A cluster-wide default was validated by the broker that forwarded it.
        if (resource.ResourceType != (sbyte)ConfigResourceType.Broker || (context.IsForwarded && resource.ResourceName.Length == 0))
        {
            return default;
        }

        IEnumerable<string> stored = cluster.Image.ConfigsOf(new(ConfigResourceType.Broker, resource.ResourceName)).Keys;
        IncrementalAlterConfigsRequest.AlterConfigsResource change = new()
        {
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
            Configs =
            [
                .. stored.ToArray(static name => new IncrementalChange { Name = name, ConfigOperation = (sbyte)ConfigOperation.Delete }),
                .. resource.Configs.Where(static config => config.Value is not null)
                    .ToArray(static config => new IncrementalChange { Name = config.Name, Value = config.Value }),
            ],
        };
        return OwnConfigRules.FindProblemAsync(cluster, change, context);
    }
}
