using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Clients;

/// <summary>An independent client implementation in JavaScript, which uses no flexible version of any API.</summary>
public sealed class KafkaJsTests(RunningBroker broker) : IClassFixture<RunningBroker>
{
    [KafkaJsTheory]
    [InlineData("records")]
    [InlineData("group")]
    [InlineData("positions")]
    [InlineData("transactions")]
    [InlineData("admin")]
    public Task Common_usage_scenarios_succeed(string scenario) =>
        ClientPrograms.KafkaJsAsync(broker.Bootstrap, scenario, broker.NewTopicName($"kafkajs-{scenario}"));
}
