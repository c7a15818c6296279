using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// AlterPartition (56): the leader of a partition changes its in-sync replicas (KIP-497). v3+: with the epoch of each member (KIP-903).
/// </summary>
public sealed class AlterPartitionHandler(IActiveController controller) : IRequestHandler<AlterPartitionRequest, AlterPartitionResponse>
{
    public async ValueTask<AlterPartitionResponse> HandleAsync(
        RequestContext context, AlterPartitionRequest request, CancellationToken token) =>
        await controller.AlterPartitionAsync(request, token).ConfigureAwait(false);
}
