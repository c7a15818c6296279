using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Streams;

/// <summary>
/// StreamsGroupTopologyDescriptionUpdate (93), v0 (KIP-1331): a member describes its topology for operators to see.
/// UNSUPPORTED_VERSION without group.streams.topology.description.plugin.class, and while the protocol is off.
/// </summary>
public sealed class StreamsGroupTopologyDescriptionUpdateHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse>
{
    public AuthorizationResult<StreamsGroupTopologyDescriptionUpdateResponse> Authorize(
        RequestContext context, StreamsGroupTopologyDescriptionUpdateRequest request) =>
        context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new StreamsGroupTopologyDescriptionUpdateResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };

    public async ValueTask<StreamsGroupTopologyDescriptionUpdateResponse> HandleAsync(
        RequestContext context, StreamsGroupTopologyDescriptionUpdateRequest request, CancellationToken token)
    {
        if (!StreamsGroupProtocol.IsOn(cluster)) return new() { ErrorCode = ErrorCode.UnsupportedVersion };
        if (cluster.BrokerValues().Get(ShareAndStreamsDefinitions.GroupStreamsTopologyDescriptionPluginClass) is null)
        {
            return new()
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ErrorMessage = "The broker has no streams group topology description plugin configured.",
            };
        }

        var response = await groups.ExecuteAsync<StreamsGroupTopologyDescriptionUpdateResponse>(
            request.GroupId, (shard, step, reply) => shard.DescribeTopology(step, request, reply)).WithoutHostPool();
        return response.Response ?? new() { ErrorCode = response.Error };
    }
}
