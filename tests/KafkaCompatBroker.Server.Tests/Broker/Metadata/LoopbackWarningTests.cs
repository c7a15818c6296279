using System.Net;
using KafkaCompatBroker.Broker.Handlers.Topics;

namespace KafkaCompatBroker.Broker.Tests.Metadata;

public sealed class LoopbackWarningTests
{
    [Theory]
    [InlineData("172.18.0.3", "localhost", 1)]
    [InlineData("172.18.0.3", "127.0.0.1", 1)]
    [InlineData("fd00::3", "::1", 1)]
    [InlineData("172.18.0.3", "kafka", 0)]
    [InlineData("172.18.0.1", "localhost", 0)]
    [InlineData("172.18.0.2", "localhost", 0)]
    [InlineData("127.0.0.5", "localhost", 0)]
    public void Only_a_client_on_another_host_that_is_sent_to_loopback_is_logged_and_only_once(string client, string advertised, int lines)
    {
        using LineLog log = new();
        LoopbackWarning warning = new(log);

        for (int request = 0; request < 2; request++)
        {
            warning.Check(IPEndPoint.Parse(client), IPEndPoint.Parse("172.18.0.2"), "PLAINTEXT", [new() { Host = advertised }]);
        }

        Assert.Equal(lines, log.Lines.Count);
    }
}
