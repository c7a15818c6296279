using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Tiering;

namespace KafkaCompatBroker.Node;

/// <summary>The properties that a node reads, in the executable and embedded: Kafka's and this product's own.</summary>
public static class NodePropertyNames
{
    public static bool Contains(string name) =>
        BrokerConfigRules.IsKnown(name) || AddedProperties.Contains(name) || TieringOptions.Owns(name) || ConfigProviders.Owns(name)
        || Authorizer.Owns(name) || BearerTokenFile.Owns(name) || JavaOptions.SecurityNames.Contains(name)
        || AclGroupProperties.IsOfTokens(name) || name is InitialQuorum.Property;

    /// <summary>
    /// Whether Kafka does not define a property, and a dynamic value of it would have no effect. Kafka's prefixes for plug-ins are left
    /// out, because its tools may set them. Only the executable reads create.topics.
    /// </summary>
    public static bool IsReadOnlyAtStart(string name) =>
        StaticSecurity.Contains(name) || name is "create.topics" or "create.topics.separator"
        || (Contains(name) && !BrokerConfigRules.IsKnown(name) && !ConfigProviders.Owns(name)
            && name.Split('.')[0] is not ("rsm" or "rlmm"));
}
