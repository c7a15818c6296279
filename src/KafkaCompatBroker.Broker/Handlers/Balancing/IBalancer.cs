using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>The balancer of this node's controller. Its asynchronous methods throw NotLeaderException unless that is active.</summary>
public interface IBalancer
{
    Task<DescribeBalanceResponse> DescribeAsync(CancellationToken token);

    Task<AlterBalanceResponse> AlterAsync(RequestContext client, AlterBalanceRequest request, CancellationToken token);

    ReportDisksResponse Receive(ReportDisksRequest report);
}
