using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Tools.Formatting;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>Kafka's properties and this product's own; any other name gets a warning.</summary>
internal static class KnownProperties
{
    public static bool Contains(string name) =>
        BrokerConfigRules.IsKnown(name) || ConfigProviders.Owns(name) || Authorizer.Owns(name) || ObservationConfig.Owns(name)
        || FailureConfig.Owns(name) || DamageConfig.Owns(name) || JavaOptions.SecurityNames.Contains(name)
        || name is InitialQuorum.Property or InitialTopics.Property or InitialTopics.SeparatorProperty;
}
