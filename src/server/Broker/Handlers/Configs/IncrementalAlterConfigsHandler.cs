using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.IncrementalAlterConfigsResponse;
using AlterConfigsResource = KafkaCompatBroker.Protocol.Messages.IncrementalAlterConfigsRequest.AlterConfigsResource;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>
/// IncrementalAlterConfigs (44): sets, deletes, appends to or subtracts from properties of topics, brokers, groups and client metrics
/// subscriptions (KIP-339), each resource independently. Changes take effect without a restart. Logger levels are local to this node and
/// never reach the metadata log. All versions behave the same.
/// </summary>
public sealed class IncrementalAlterConfigsHandler(IActiveController controller, LoggerConfigs loggers, ClusterView cluster)
    : IRequestHandler<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>
{
    public AuthorizationResult<IncrementalAlterConfigsResponse> Authorize(RequestContext context, IncrementalAlterConfigsRequest request)
    {
        (request.Resources, var refused) = ConfigAuthorization.SplitAlterable(
            context, request.Resources, static resource => (resource.ResourceType, resource.ResourceName),
            static resource => resource.Configs.Select(static config => config.Name));
        return new Action<IncrementalAlterConfigsResponse>(response => response.Responses =
        [
            .. response.Responses,
            .. refused.ToArray(static refusal => new IncrementalAlterConfigsResponse.AlterConfigsResourceResponse
            {
                ErrorCode = refusal.Code, ErrorMessage = refusal.Text, ResourceType = refusal.Type, ResourceName = refusal.Name,
            }),
        ]);
    }

    public async ValueTask<IncrementalAlterConfigsResponse> HandleAsync(
        RequestContext context, IncrementalAlterConfigsRequest request, CancellationToken token)
    {
        var localResults = new AlterConfigsResourceResponse?[request.Resources.Length];
        for (int index = 0; index < localResults.Length; index++)
        {
            localResults[index] = await HandleLocallyAsync(context, request.Resources[index], request.ValidateOnly).WithoutHostPool();
        }

        if (Array.TrueForAll(localResults, static resource => resource is null))
        {
            return await controller.IncrementalAlterConfigsAsync(request, context, token).WithoutHostPool();
        }

        var others =
            new IncrementalAlterConfigsRequest
            {
                Resources = [.. request.Resources.Where((_, index) => localResults[index] is null)],
                ValidateOnly = request.ValidateOnly,
            };
        IncrementalAlterConfigsResponse response = others.Resources.Length == 0
            ? new() : await controller.IncrementalAlterConfigsAsync(others, context, token).WithoutHostPool();
        var rest = new Queue<AlterConfigsResourceResponse>(response.Responses);
        response.Responses = localResults.ToArray(resource => resource ?? rest.Dequeue());
        return response;
    }

    /// <summary>Returns null if the resource must be forwarded to the controller.</summary>
    private async ValueTask<AlterConfigsResourceResponse?> HandleLocallyAsync(
        RequestContext context, AlterConfigsResource resource, bool validateOnly)
    {
        if (IsLogger(resource)) return AlterLogger(resource, validateOnly);

        // A cluster-wide default was validated by the broker that forwarded it.
        if (context.IsForwarded && resource.ResourceName.Length == 0) return null;
        if (context is { IsForwarded: false, Listener.Kind: ApiListeners.Controller } && OwnConfigRules.AddsCordons(cluster, resource))
        {
            return Result(resource, ErrorCode.InvalidConfig, "A controller only removes entries from cordoned.log.dirs: ask the broker.");
        }

        return await OwnConfigRules.FindProblemAsync(cluster, resource, context).WithoutHostPool() is { } problem
            ? Result(resource, ErrorCode.InvalidRequest, problem) : null;
    }

    private static bool IsLogger(AlterConfigsResource resource) => resource.ResourceType == (sbyte)ConfigResourceType.BrokerLogger;

    private AlterConfigsResourceResponse AlterLogger(AlterConfigsResource resource, bool validateOnly)
    {
        (ErrorCode code, string? message) = loggers.Alter(resource, validateOnly);
        return Result(resource, code, message);
    }

    private static AlterConfigsResourceResponse Result(AlterConfigsResource resource, ErrorCode code, string? message) => new()
    {
        ErrorCode = code,
        ErrorMessage = ConfigText.Abridge(message),
        ResourceType = resource.ResourceType,
        ResourceName = resource.ResourceName,
    };
}
