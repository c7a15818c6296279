using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Coordinators.Tests.Groups;

public sealed class TopicResolutionTests
{
    [Fact]
    public void A_pattern_does_not_find_topics_that_the_member_may_not_see()
    {
        ControllerFixture fixture = new();
        fixture.Run(fixture.Controller.CreateTopics(new CreateTopicsRequest
        {
            Topics = [.. new[] { "orders-1", "orders-2", "others" }.Select(static name =>
                new CreateTopicsRequest.CreatableTopic { Name = name, NumPartitions = 1, ReplicationFactor = 1 })],
        }));
        TopicResolution all = new("group", ["orders.*"], fixture.Image);
        Assert.Equal(["orders-1", "orders-2"], all.Run()["orders.*"].Order(StringComparer.Ordinal));
        Assert.Equal(["orders-2"], (all with { MaySee = static name => name != "orders-1" }).Run()["orders.*"]);
    }
}
