using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.DescribeClusterResponse;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// DescribeCluster (60): the cluster's brokers, or its controllers on a controller listener (KIP-700, KIP-919). v1+: endpoint type;
/// MISMATCHED_ENDPOINT_TYPE on the other kind of listener, UNSUPPORTED_ENDPOINT_TYPE for an unknown one. v2+: fenced brokers on request
/// (KIP-1073). UNSUPPORTED_VERSION from a controller before metadata.version 3.7-IV0.
/// </summary>
public sealed class DescribeClusterHandler(ClusterView cluster) : IRequestHandler<DescribeClusterRequest, DescribeClusterResponse>
{
    private const sbyte Brokers = 1;
    private const sbyte Controllers = 2;

    /// <summary>On a controller listener the request needs ALTER on the cluster.</summary>
    public AuthorizationResult<DescribeClusterResponse> Authorize(RequestContext context, DescribeClusterRequest request)
    {
        if (context.Listener.Kind == ApiListeners.Controller && !context.MayCluster(AclOperation.Alter))
        {
            return new DescribeClusterResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed, ErrorMessage = RefusalText };
        }

        return new Action<DescribeClusterResponse>(response =>
        {
            if (response.ClusterAuthorizedOperations == AuthorizedOperations.Omitted) return;
            response.ClusterAuthorizedOperations = context.OperationsOnCluster();
        });
    }

    public ValueTask<DescribeClusterResponse> HandleAsync(RequestContext context, DescribeClusterRequest request, CancellationToken token)
    {
        sbyte here = context.Listener.Kind == ApiListeners.Controller ? Controllers : Brokers;
        if (request.EndpointType is not (Brokers or Controllers))
        {
            return ValueTask.FromResult(Refuse(ErrorCode.UnsupportedEndpointType, $"Unsupported endpoint type {request.EndpointType}"));
        }

        if (request.EndpointType != here)
        {
            return ValueTask.FromResult(Refuse(ErrorCode.MismatchedEndpointType,
                $"The request was sent to an endpoint of type {NameOf(here)}, but we wanted an endpoint of type "
                + $"{NameOf(request.EndpointType)}"));
        }

        MetadataImage image = cluster.Image;
        // Controllers do not register in these metadata versions, and a client that gets an empty list retries until its timeout.
        if (here == Controllers && image.MetadataVersion > 0 && !RecordVersions.KeepsControllers(image.MetadataVersion))
        {
            return ValueTask.FromResult(Refuse(
                ErrorCode.UnsupportedVersion, "Direct-to-controller communication is not supported with the current MetadataVersion."));
        }

        return ValueTask.FromResult(new DescribeClusterResponse
        {
            ErrorMessage = null,
            EndpointType = here,
            ClusterId = cluster.ClusterId,
            ControllerId = here == Controllers ? cluster.ActiveControllerId : cluster.AnyLiveBroker(),
            Brokers = here == Controllers
                ? ControllersOf(image, context.ListenerName) : BrokersOf(image, context.ListenerName, request.IncludeFencedBrokers),
            ClusterAuthorizedOperations = request.IncludeClusterAuthorizedOperations
                ? AuthorizedOperations.EveryClusterOperation : AuthorizedOperations.Omitted,
        });
    }

    private static string NameOf(sbyte type) => type == Controllers ? "CONTROLLER" : "BROKER";

    private DescribeClusterResponse Refuse(ErrorCode code, string message) =>
        new() { ErrorCode = code, ErrorMessage = message, ClusterId = cluster.ClusterId, ControllerId = -1 };

    private static DescribeClusterBroker[] BrokersOf(MetadataImage image, string listener, bool includeFenced) =>
        image.Brokers.Values.Where(broker => (includeFenced || !broker.IsFenced) && broker.EndpointOf(listener) is not null)
            .ToArray(broker => new DescribeClusterBroker
            {
                BrokerId = broker.Id,
                Host = broker.EndpointOf(listener)!.Host,
                Port = broker.EndpointOf(listener)!.Port,
                Rack = broker.Rack,
                IsFenced = broker.IsFenced,
            });

    private static DescribeClusterBroker[] ControllersOf(MetadataImage image, string listener) =>
        image.Controllers.Values.Where(controller => controller.Endpoints.Any(endpoint => endpoint.Listener == listener))
            .Select(controller => (Controller: controller, Endpoint: controller.Endpoints.First(endpoint => endpoint.Listener == listener)))
            .ToArray(static entry =>
                new DescribeClusterBroker { BrokerId = entry.Controller.Id, Host = entry.Endpoint.Host, Port = entry.Endpoint.Port });
}
