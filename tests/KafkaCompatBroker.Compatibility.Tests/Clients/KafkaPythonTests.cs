using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Clients;

/// <summary>
/// An independent client implementation in Python, from 2020. It infers the broker release from ApiVersions, or is configured with an old
/// one.
/// </summary>
public sealed class KafkaPythonTests(RunningBroker broker) : IClassFixture<RunningBroker>
{
    [KafkaPythonTheory]
    [InlineData("records")]
    [InlineData("group")]
    [InlineData("administration")]
    public Task Common_usage_scenarios_succeed(string scenario) =>
        ClientPrograms.KafkaPythonAsync(broker.Bootstrap, scenario, broker.NewTopicName($"python-{scenario}"));
}
