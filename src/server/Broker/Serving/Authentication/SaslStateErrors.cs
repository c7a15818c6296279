using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving.Authentication;

/// <summary>Builds ILLEGAL_SASL_STATE responses for other requests that arrive during authentication.</summary>
internal static class SaslStateErrors
{
    private const ErrorCode Code = ErrorCode.IllegalSaslState;
    private const short FirstVersionWithManyKeys = 4;

    /// <summary>Returns null for an API whose connection is closed without a response.</summary>
    /// <exception cref="WireFormatException">The body is not a valid request of this API.</exception>
    public static IMessage? To(ApiKey key, short version, ReadOnlyMemory<byte> body)
    {
        if (!ApiVersionRange.Stable(key).Contains(version)) return null;
        WireReader reader = new(body);
        switch (key)
        {
            case ApiKey.ApiVersions: return new ApiVersionsResponse { ErrorCode = Code };
            case ApiKey.SaslHandshake: return new SaslHandshakeResponse { ErrorCode = Code };
            case ApiKey.Metadata:
                return new MetadataResponse
                {
                    ErrorCode = Code,
                    ClusterId = null,
                    ControllerId = -1,
                    Topics = (MetadataRequest.Read(ref reader, version).Topics ?? []).ToArray(static topic =>
                        new MetadataResponse.MetadataResponseTopic { Name = topic.Name, TopicId = topic.TopicId, ErrorCode = Code }),
                };
            case ApiKey.FindCoordinator when version >= FirstVersionWithManyKeys:
                return new FindCoordinatorResponse
                {
                    Coordinators = FindCoordinatorRequest.Read(ref reader, version).CoordinatorKeys.ToArray(static name =>
                        new FindCoordinatorResponse.Coordinator
                        {
                            Key = name,
                            NodeId = -1,
                            Host = "",
                            Port = -1,
                            ErrorCode = Code,
                            ErrorMessage = Code.Message(),
                        }),
                };
            case ApiKey.FindCoordinator:
                return new FindCoordinatorResponse
                {
                    ErrorCode = Code,
                    ErrorMessage = Code.Message(),
                    NodeId = -1,
                    Host = "",
                    Port = -1,
                };
            case ApiKey.DescribeCluster: return new DescribeClusterResponse { ErrorCode = Code, ErrorMessage = Code.Message() };
            case ApiKey.ListGroups: return new ListGroupsResponse { ErrorCode = Code };
            case ApiKey.InitProducerId: return new InitProducerIdResponse { ErrorCode = Code };
            case ApiKey.Fetch: return new FetchResponse { ErrorCode = Code };
            default: return null;
        }
    }
}
