using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// ApiVersions (18): the APIs of this listener, computed from its handlers, and the cluster's features (KIP-584). An unsupported version
/// gets a v0 response with UNSUPPORTED_VERSION and the range of this API (KIP-511). v3+: client software name and version, INVALID_REQUEST
/// when malformed; v0-3 leave out features whose lowest level is 0, which their clients cannot parse (KIP-1022); v5+: the cluster id and
/// node id that the client expects, REBOOTSTRAP_REQUIRED if they do not match (KIP-1242).
/// </summary>
public sealed class ApiVersionsHandler(HandlerTable table, IFeatureSource features, string clusterId, int nodeId, Func<bool> offersHidden)
    : IRequestHandler<ApiVersionsRequest, ApiVersionsResponse>
{
    private const short FirstVersionWithSoftware = 3;
    private const short FirstVersionWithZeroFeatures = 4;
    private const int AnyNode = -1;
    private const string OwnSoftware = "kafka-compat-";

    private ApiVersionsResponse.ApiVersion[]? _apis;
    private ApiVersionsResponse.ApiVersion[]? _apisWithHidden;

    // Every client may send this request.
    public AuthorizationResult<ApiVersionsResponse> Authorize(RequestContext context, ApiVersionsRequest request) => default;

    public ValueTask<ApiVersionsResponse> HandleAsync(RequestContext context, ApiVersionsRequest request, CancellationToken token)
    {
        if (context.ApiVersion >= FirstVersionWithSoftware)
        {
            if (!IsSoftwareText(request.ClientSoftwareName) || !IsSoftwareText(request.ClientSoftwareVersion))
            {
                return ValueTask.FromResult(new ApiVersionsResponse { ErrorCode = ErrorCode.InvalidRequest });
            }
            context.Session.SetSoftware(request.ClientSoftwareName, request.ClientSoftwareVersion);
        }
        bool misrouted = (request.ClusterId is { } wanted && wanted != clusterId)
            || (request.NodeId != AnyNode && request.NodeId != nodeId);
        if (misrouted) return ValueTask.FromResult(new ApiVersionsResponse { ErrorCode = ErrorCode.RebootstrapRequired });
        ApiVersionsResponse response = BuildResponse(context.ApiVersion);

        // Other clients and tools would print the APIs that Apache Kafka does not have as unknown.
        if (request.ClientSoftwareName.StartsWith(OwnSoftware, StringComparison.Ordinal))
        {
            response.ApiKeys = [.. response.ApiKeys, .. Offer(withHidden: false, own: true)];
        }

        return ValueTask.FromResult(response);
    }

    /// <summary>Letters and digits, with dots and dashes inside: it becomes part of metric names and logs.</summary>
    private static bool IsSoftwareText(string text)
    {
        if (text.Length == 0 || !char.IsAsciiLetterOrDigit(text[0]) || !char.IsAsciiLetterOrDigit(text[^1])) return false;
        foreach (char letter in text)
        {
            if (!char.IsAsciiLetterOrDigit(letter) && letter is not ('.' or '-')) return false;
        }
        return true;
    }

    private ApiVersionsResponse.ApiVersion[] Offer(bool withHidden, bool own = false) =>
        table.Advertised(withHidden).Where(api => ApiTable.IsOwn(api.Key) == own).ToArray(api => api.Versions.Offer(api.Key));

    private ApiVersionsResponse BuildResponse(short version)
    {
        FinalizedFeatures finalized = features.Finalized;
        return new ApiVersionsResponse
        {
            ApiKeys = offersHidden() ? _apisWithHidden ??= Offer(withHidden: true) : _apis ??= Offer(withHidden: false),
            SupportedFeatures = features.Supported
                .Where(feature => version >= FirstVersionWithZeroFeatures || feature.Lowest > 0)
                .ToArray(feature => new ApiVersionsResponse.SupportedFeatureKey
                {
                    Name = feature.Name,
                    MinVersion = feature.Lowest,
                    MaxVersion = feature.Highest,
                }),
            FinalizedFeaturesEpoch = finalized.Epoch,
            FinalizedFeatures = finalized.Features.ToArray(feature => new ApiVersionsResponse.FinalizedFeatureKey
            {
                Name = feature.Name,
                MinVersionLevel = feature.Level,
                MaxVersionLevel = feature.Level,
            }),
        };
    }
}
