using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Listeners;
using static KafkaCompatBroker.Protocol.Messages.DescribeFindingsResponse;

namespace KafkaCompatBroker.Node.Doctor;

/// <summary>What a command needs to compare or copy nodes. DescribeConfigs hides the values of the authorizer's properties.</summary>
internal static class ComparedFacts
{
    // DescribeConfigs shows what a provider has supplied for Kafka's properties, but not for those of the authorizer.
    public static PropertyData[] Properties(BrokerConfig node, MetadataImage image) => !node.IsBroker ? []
        : SharedProperties.Of(node, image.DynamicConfigsOf(node.NodeId))
            .Where(each => each.Key is not (StaticSecurity.SuperUsers or StaticSecurity.AllowEveryone)
                || !node.Unresolved.ContainsKey(each.Key))
            .ToArray(static property => new PropertyData { Name = property.Key, Value = property.Value });

    public static SettingData[] Settings(BrokerConfig node, MetadataImage image) =>
        NodeConfiguration.Of(node, image.DynamicConfigsOf(node.NodeId)).Settings.ToArray(
            static each => new SettingData { Name = each.Name, Value = each.Value, Source = (sbyte)each.Source, IsKnown = each.IsKnown });

    public static RegistrationData[] Registrations(MetadataImage image) =>
    [
        .. image.Brokers.SelectMany(static broker => Registered(broker.Key, broker.Value.Endpoints, isController: false)),
        .. image.Controllers.SelectMany(static controller => Registered(controller.Key, controller.Value.Endpoints, isController: true)),
    ];

    public static TrustData[] Trust(NodeProtection protection) => protection.DescribeTrust().ToArray(static each => new TrustData
    {
        Listener = each.Listener,
        Trusted = each.Trusted.ToArray(ListenerTrust.FingerprintOf),
        Issuer = each.Issuer is null ? "" : ListenerTrust.FingerprintOf(each.Issuer),
    });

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

    private static RegistrationData[] Registered(int id, IEnumerable<NodeEndpoint> endpoints, bool isController) => endpoints.ToArray(
        each => new RegistrationData
        {
            NodeId = id,
            IsController = isController,
            Listener = each.Listener,
            Host = each.Host,
            Port = each.Port,
        });
}
