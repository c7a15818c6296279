using Confluent.Kafka;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>Applies the command line's properties to a librdkafka client.</summary>
internal static class ClientProperties
{
    public static TConfig With<TConfig>(this TConfig config, IEnumerable<string> properties)
        where TConfig : ClientConfig
    {
        foreach (var property in properties.Select(TopicSetup.Config)) config.Set(property.Name, property.Value);
        return config;
    }
}
