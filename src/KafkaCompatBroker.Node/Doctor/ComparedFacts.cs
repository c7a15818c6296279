using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DescribeFindingsResponse;

namespace KafkaCompatBroker.Node.Doctor;

/// <summary>What a command needs to compare brokers. DescribeConfigs hides the values of the authorizer's properties.</summary>
internal static class ComparedFacts
{
    public static PropertyData[] Properties(BrokerConfig node, MetadataImage image) => !node.IsBroker ? []
        : SharedProperties.Of(node, image.DynamicConfigsOf(node.NodeId))
            .ToArray(static property => new PropertyData { Name = property.Key, Value = property.Value });

    public static OverrideData[] Overrides(MetadataImage image) =>
    [
        .. image.Brokers.Keys.SelectMany(id => image.DynamicConfigsOf(id).OfBroker.Where(static each => SharedProperties.DependOn(each.Key))
            .ToArray(each => new OverrideData { NodeId = id, Name = each.Key, Value = each.Value })),
    ];

    public static EndpointData[] Endpoints(MetadataImage image) =>
    [
        .. image.Brokers.Values.Where(static broker => !broker.IsFenced).SelectMany(static broker => broker.Endpoints.ToArray(
            each => new EndpointData { NodeId = broker.Id, Listener = each.Listener, Host = each.Host, Port = each.Port })),
    ];
}
