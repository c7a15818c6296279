using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// AlterPartitionReassignments (45): moves partitions to other brokers; null replicas cancel a reassignment (KIP-455).
/// NO_REASSIGNMENT_IN_PROGRESS when there is nothing to cancel. v1: may reject a change of the replication factor (KIP-860).
/// </summary>
public sealed class AlterPartitionReassignmentsHandler(ControllerShell controller)
    : IRequestHandler<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>
{
    public AuthorizationResult<AlterPartitionReassignmentsResponse> Authorize(
        RequestContext context, AlterPartitionReassignmentsRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, WholeRequestErrors.To);

    public async ValueTask<AlterPartitionReassignmentsResponse> HandleAsync(
        RequestContext context, AlterPartitionReassignmentsRequest request, CancellationToken token) =>
        await controller.ExecuteAsync(context, (active, _) => active.AlterPartitionReassignments(request), token).WithoutHostPool();
}
