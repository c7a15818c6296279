using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>Carries the product's own requests of one broker over the simulated network.</summary>
internal sealed class BrokerConnections(BrokerProcess broker) : IBrokerConnections, IActiveController
{
    public async Task<TResponse> CallAsync<TResponse>(int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame)
        where TResponse : IMessage<TResponse> =>
        (TResponse?)await broker.CallAsync(broker.History.Serving(brokerId), other => other.Requests.HandleAsync(request))
        ?? throw new IOException("No response.");

    public async Task<TResponse> SendAsync<TRequest, TResponse>(TRequest request, ControllerCall<TResponse> call, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        broker.Tell($"sends {typeof(TRequest).Name}");
        ControllerQuorum quorum = broker.History.Quorum;
        object? response = request is ReportReplicasRequest report
            ? await quorum.CallAsync(broker, (active, nowMs) => active.ReportReplicas(report, nowMs))
            : await quorum.CallAsync(broker, (active, _) => active.AssignReplicasToDirs((AssignReplicasToDirsRequest)(object)request));
        return response is null ? call.OnTimeout!() : (TResponse)response;
    }
}
