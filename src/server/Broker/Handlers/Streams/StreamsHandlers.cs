using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordinators.Groups;

namespace KafkaCompatBroker.Broker.Handlers.Streams;

/// <summary>Registers the streams group handlers.</summary>
public sealed class StreamsHandlers(CoordinatorRuntime<GroupShard> groups, ClusterView cluster, TopicCreation creation)
{
    /// <summary>Registers the streams group APIs for members and operators.</summary>
    public HandlerTable AddToBroker(HandlerTable table) => table
        .Add(new StreamsGroupHeartbeatHandler(groups, cluster, creation))
        .Add(new StreamsGroupDescribeHandler(groups, cluster))
        .Add(new StreamsGroupTopologyDescriptionUpdateHandler(groups, cluster));
}
