using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordination.Groups;

namespace KafkaCompatBroker.Broker.Handlers.Streams;

/// <summary>The handlers of streams groups, listed once.</summary>
public sealed class StreamsHandlers(CoordinatorRuntime<GroupShard> groups, ClusterView cluster, TopicCreation creation)
{
    /// <summary>Registers what members and operators may ask.</summary>
    public HandlerTable AddToBroker(HandlerTable table) => table
        .Add(new StreamsGroupHeartbeatHandler(groups, cluster, creation))
        .Add(new StreamsGroupDescribeHandler(groups, cluster))
        .Add(new StreamsGroupTopologyDescriptionUpdateHandler(groups, cluster));
}
