using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>ListPartitionReassignments (46): partitions whose replicas are being moved (KIP-455); null topics mean all.</summary>
public sealed class ListPartitionReassignmentsHandler(ClusterView cluster)
    : IRequestHandler<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>
{
    public AuthorizationResult<ListPartitionReassignmentsResponse> Authorize(
        RequestContext context, ListPartitionReassignmentsRequest request) =>
        context.RequireOnCluster(AclOperation.Describe, request, Refuse);

    public ValueTask<ListPartitionReassignmentsResponse> HandleAsync(
        RequestContext context, ListPartitionReassignmentsRequest request, CancellationToken token) =>
        ValueTask.FromResult(OngoingReassignments.List(cluster.Image, request));

    private static ListPartitionReassignmentsResponse Refuse(
        ListPartitionReassignmentsRequest request, ErrorCode code, string text) => new()
        {
            ErrorCode = code,
            ErrorMessage = text,
            Topics = (request.Topics ?? []).ToArray(static topic => new ListPartitionReassignmentsResponse.OngoingTopicReassignment
            {
                Name = topic.Name,
                Partitions = topic.PartitionIndexes.ToArray(static index =>
                    new ListPartitionReassignmentsResponse.OngoingPartitionReassignment { PartitionIndex = index }),
            }),
        };
}
