using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Handlers;

/// <summary>Registers the handlers for groups and their offsets.</summary>
public sealed class GroupHandlers(
    CoordinatorRuntime<GroupShard> groups, ClusterView cluster, ShareStates shares, TimeProvider time, ILogger logger)
{
    /// <summary>Registers the APIs of a broker listener.</summary>
    public HandlerTable AddToBroker(HandlerTable table) => table
        .Add(new JoinGroupHandler(groups))
        .Add(new SyncGroupHandler(groups))
        .Add(new HeartbeatHandler(groups))
        .Add(new LeaveGroupHandler(groups))
        .Add(new OffsetCommitHandler(groups, cluster))
        .Add(new OffsetFetchHandler(groups, cluster))
        .Add(new OffsetDeleteHandler(groups, cluster))
        .Add(new DescribeGroupsHandler(groups))
        .Add(new ListGroupsHandler(groups))
        .Add(new DeleteGroupsHandler(groups, shares))
        .Add(new ConsumerGroupHeartbeatHandler(groups, cluster, time, logger))
        .Add(new ConsumerGroupDescribeHandler(groups, cluster));
}
