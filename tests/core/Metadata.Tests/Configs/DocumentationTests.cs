using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Metadata.Tests.Configs;

public class DocumentationTests
{
    public static TheoryData<ConfigSchema> Schemas =>
    [
        ConfigDefinitions.Broker, ConfigDefinitions.Topic, ConfigDefinitions.Group, ConfigDefinitions.ClientMetrics,
        ConfigDefinitions.BrokerQuota,
    ];

    [Theory]
    [MemberData(nameof(Schemas))]
    public void Every_property_is_explained_in_one_or_two_sentences(ConfigSchema schema) => Assert.All(schema.Definitions, definition =>
    {
        string text = definition.Documentation;
        Assert.EndsWith(".", text, StringComparison.Ordinal);
        Assert.DoesNotContain("  ", text, StringComparison.Ordinal);
        Assert.False(text.StartsWith($"{definition.Name}:", StringComparison.Ordinal), "it has no text of its own");
        Assert.InRange(text.Split(". ").Length, 1, 2);
    });

    [Fact]
    public void A_property_of_a_topic_may_be_explained_by_that_of_the_broker() =>
        Assert.Equal(ConfigDefinitions.Broker["log.retention.ms"].Documentation, ConfigDefinitions.Topic["retention.ms"].Documentation);
}
