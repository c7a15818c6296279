using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Protocol.Tests.Types;

public sealed class OwnTopicsTests
{
    [Theory]
    [InlineData("__consumer_offsets", true, true)]
    [InlineData("__transaction_state", true, true)]
    [InlineData("__share_group_state", true, true)]
    [InlineData("__cluster_metadata", true, true)]
    [InlineData("__remote_log_metadata", true, true)]
    [InlineData("registry", false, true)]
    [InlineData("_schemas", false, false)]
    [InlineData("__orders", false, false)]
    public void The_cluster_owns_the_topics_of_Kafka_and_the_one_that_its_registry_uses(string topic, bool isOfBrokers, bool isOwn) =>
        Assert.Equal((isOfBrokers, isOwn), (OwnTopics.IsOfBrokers(topic), OwnTopics.Contains(topic, "registry")));
}
