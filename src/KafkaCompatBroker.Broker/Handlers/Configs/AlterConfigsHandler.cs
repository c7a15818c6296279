using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>
/// AlterConfigs (33): replaces all dynamic properties of a resource, so that concurrent changes overwrite each other;
/// IncrementalAlterConfigs took its place (KIP-339). All versions alike.
/// </summary>
public sealed class AlterConfigsHandler(ControllerShell controller) : IRequestHandler<AlterConfigsRequest, AlterConfigsResponse>
{
    public AuthorizationResult<AlterConfigsResponse> Authorize(RequestContext context, AlterConfigsRequest request)
    {
        (request.Resources, var refused) = ConfigAuthorization.SplitAlterable(
            context, request.Resources, static one => (one.ResourceType, one.ResourceName));
        return new Action<AlterConfigsResponse>(response => response.Responses =
        [
            .. response.Responses,
            .. refused.Select(static one => new AlterConfigsResponse.AlterConfigsResourceResponse
            {
                ErrorCode = one.Code, ErrorMessage = one.Text, ResourceType = one.Type, ResourceName = one.Name,
            }),
        ]);
    }

    public async ValueTask<AlterConfigsResponse> HandleAsync(
        RequestContext context, AlterConfigsRequest request, CancellationToken token) =>
        await controller.ExecuteAsync((active, _) => active.AlterConfigs(request), token).ConfigureAwait(false);
}
