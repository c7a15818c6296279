using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordinators.Groups;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>Registers the share group handlers.</summary>
public sealed class ShareHandlers(
    ShareServices shares, CoordinatorRuntime<GroupShard> groups, ClusterView cluster, PartitionHost host)
{
    /// <summary>Registers the share group APIs for members, operators and brokers.</summary>
    public HandlerTable AddToBroker(HandlerTable table) => table
        .Add(new ShareGroupHeartbeatHandler(groups, cluster))
        .Add(new ShareFetchHandler(shares.Delivery, host, cluster))
        .Add(new ShareAcknowledgeHandler(shares.Delivery, host, cluster))
        .Add(new ShareGroupDescribeHandler(groups, cluster))
        .Add(new InitializeShareGroupStateHandler(shares.States))
        .Add(new DescribeShareGroupOffsetsHandler(groups, cluster, shares.States, shares.EndOffsets))
        .Add(new AlterShareGroupOffsetsHandler(groups, cluster, shares.States))
        .Add(new DeleteShareGroupOffsetsHandler(groups, cluster, shares.States))
        .Add(new ReadShareGroupStateHandler(shares.States))
        .Add(new WriteShareGroupStateHandler(shares.States))
        .Add(new ReadShareGroupStateSummaryHandler(shares.States))
        .Add(new DeleteShareGroupStateHandler(shares.States));
}
