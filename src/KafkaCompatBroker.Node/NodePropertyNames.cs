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
}
