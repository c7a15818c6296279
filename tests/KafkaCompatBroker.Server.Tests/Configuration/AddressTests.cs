using System.Net;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Tools;

namespace KafkaCompatBroker.Configuration.Tests;

/// <summary>Every property with HOST:PORT reads it in the same way, but has its own rule for the host and its own message.</summary>
public sealed class AddressTests
{
    private static readonly Dictionary<string, string> Refusals = new()
    {
        ["listeners"] = "Unable to parse A://{0} to a broker endpoint",
        ["voters"] = "controller.quorum.voters: 1@{0} is not id@host:port.",
        ["controllers"] = "controller.quorum.bootstrap.servers: {0} is not host:port.",
        ["http"] = "expected HOST:PORT, or nothing for no endpoint.",
        ["registry"] = "http://HOST:PORT or https://HOST:PORT",
        ["client"] = "Invalid url in bootstrap.servers: {0}",
    };

    [Theory]
    [InlineData("node1.example:9092", "node1.example", 9092)]
    [InlineData("127.0.0.1:65535", "127.0.0.1", 65535)]
    [InlineData("[::1]:9092", "::1", 9092)]
    [InlineData("::1:9092", "::1", 9092)]
    [InlineData("localhost:0", "localhost", 0)]
    [InlineData(" [::1] : 9092 ", "::1", 9092)]
    public void An_address_means_the_same_everywhere(string text, string host, int port) =>
        Assert.All(Refusals.Keys, reader => Assert.Equal((host, port), Read(reader, text)));

    [Theory]
    [InlineData("node1")]
    [InlineData("node1:")]
    [InlineData("9092")]
    [InlineData("[::1]")]
    [InlineData("node1:-1")]
    [InlineData("node1:65536")]
    [InlineData("node1:90 92")]
    public void An_address_needs_a_port(string text) => Assert.All(Refusals.Keys, reader => AssertRefused(reader, text));

    [Fact]
    public void Each_reader_has_its_own_rule_for_the_host()
    {
        Assert.All(["listeners", "voters", "http", "registry"], reader => Assert.Equal(("", 9092), Read(reader, ":9092")));
        Assert.Equal(("localhost", 9092), Read("client", ":9092"));
        Assert.Equal(("node1", 9092), Read("client", "SSL://node1:9092"));
        AssertRefused("controllers", ":9092");
        AssertRefused("http", "no host:9092");
        AssertRefused("registry", "no host:9092");
    }

    private static void AssertRefused(string reader, string text) =>
        Assert.Contains(Refusals[reader].Replace("{0}", text), Assert.ThrowsAny<Exception>(() => Read(reader, text)).Message);

    private static (string Host, int Port) Read(string reader, string text)
    {
        switch (reader)
        {
            case "listeners":
                string? problem = ListenerAddress.TryParse([$"A://{text}"], areBound: true, out List<ListenerAddress> listeners);
                return problem is null ? (listeners[0].Host, listeners[0].Port) : throw new FormatException(problem);
            case "voters":
                var voter = QuorumAddresses.ParseVoters([$"1@{text}"]).Voters.Single().Endpoints.Single();
                return (voter.Host, voter.Port);
            case "http":
                var http = ObservationConfig.Read(new Dictionary<string, string> { ["http.listener"] = text });
                return (http.Host, http.Port!.Value);
            case "registry":
                var registry = RegistryConfig.Read(new Dictionary<string, string> { ["schema.registry.listeners"] = $"http://{text}" });
                return (registry.Listeners[0].Host, registry.Listeners[0].Port);
            default:
                DnsEndPoint server = reader == "client" ? ClientProperties.Address(text) : QuorumAddresses.ParseBootstrapServer(text);
                return (server.Host, server.Port);
        }
    }
}
