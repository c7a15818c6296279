using System.Collections;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Host.Tests;

/// <summary>No default that comes with the product contradicts what a user has set, without a file and in the image.</summary>
public sealed class DefaultAddressTests
{
    private const string Controller = "CONTROLLER://localhost:9093";
    private const string Bootstrap = "controller.quorum.bootstrap.servers";
    private const string Moved = "listeners=PLAINTEXT://:19092,CONTROLLER://:19093";

    [Theory]
    [InlineData("num.partitions=2", "localhost:9092")]
    [InlineData("listeners=PLAINTEXT://localhost:19092,CONTROLLER://localhost:19093", "localhost:19092")]
    [InlineData($"listeners=PLAINTEXT://0.0.0.0:9092,{Controller}", "localhost:9092")]
    [InlineData("listeners=PLAINTEXT://0.0.0.0:9092", "localhost:9092")]
    [InlineData($"listeners=PLAINTEXT://[::]:19092,{Controller}", "localhost:19092")]
    [InlineData($"listeners=PLAINTEXT://[::1]:19092,{Controller}", "::1:19092")]
    [InlineData($"listeners=PLAINTEXT://192.0.2.10:9092,{Controller}", "192.0.2.10:9092")]
    [InlineData($"listeners=PLAINTEXT://:0,{Controller}", "localhost:40000")]
    [InlineData($"listeners=PLAINTEXT://:9092,SSL://kafka:9094,{Controller}|listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,"
        + "CONTROLLER:PLAINTEXT", "localhost:9092 kafka:9094")]
    [InlineData($"{Moved}|advertised.listeners=PLAINTEXT://localhost:9092", "localhost:9092")]
    [InlineData($"process.roles=controller|listeners={Controller}", "")]
    public void Without_a_file_a_broker_advertises_where_it_listens(string settings, string advertised)
    {
        foreach (Dictionary<string, string> properties in LoadEachWay(settings))
        {
            IEnumerable<string> addresses = BrokerConfig.From(properties).Listeners
                .Where(static listener => listener is { IsController: false, IsAdvertised: true })
                .Select(static listener => listener.Advertise(listener.Port == 0 ? 40_000 : listener.Port))
                .Select(static endpoint => $"{endpoint.Host}:{endpoint.Port}");
            Assert.Equal(advertised, string.Join(' ', addresses));
        }
    }

    [Theory]
    [InlineData("num.partitions=2", "localhost:9093")]
    [InlineData(Moved, "localhost:19093")]
    [InlineData($"{Moved}|{Bootstrap}=other:9093", "other:9093")]
    [InlineData($"{Moved}|initial.controllers=none", "localhost:9093")]
    [InlineData("process.roles=broker|listeners=PLAINTEXT://:19092", "localhost:9093")]
    [InlineData($"{Moved}|controller.quorum.voters=1@localhost:19093", null)]
    public void Without_a_file_a_node_asks_another_controller_only_if_it_joins_one(string settings, string? server) =>
        Assert.All(LoadEachWay(settings), properties => Assert.Equal(server, properties.GetValueOrDefault(Bootstrap)));

    [Fact]
    public void Without_a_file_log_dir_is_obeyed()
    {
        using ScratchDirectory scratch = new();

        Assert.All(
            LoadEachWay($"log.dir={scratch.Path}"),
            properties => Assert.Equal([scratch.Path], BrokerConfig.From(properties).LogDirectories));
    }

    [Theory]
    [InlineData("", "", $"PLAINTEXT://localhost:9092,{Controller}")]
    [InlineData("PLAINTEXT://:19092,CONTROLLER://0.0.0.0:19093", "", "PLAINTEXT://localhost:19092,CONTROLLER://localhost:19093")]
    [InlineData("PLAINTEXT://kafka:19092,CONTROLLER://[::]:9093", "", $"PLAINTEXT://kafka:19092,{Controller}")]
    [InlineData("PLAINTEXT://kafka:9092,CONTROLLER://:9093", "", $"PLAINTEXT://localhost:9092,{Controller}")]
    [InlineData("PLAINTEXT://:19092,CONTROLLER://:9093", "PLAINTEXT://localhost:9092", "PLAINTEXT://localhost:9092")]
    public async Task The_default_node_of_the_image_advertises_where_it_listens(string listeners, string given, string advertised)
    {
        if (!OperatingSystem.IsLinux()) return;
        using ImageScripts image = new();
        string[] variables = [$"KAFKA_LISTENERS={listeners}", $"KAFKA_ADVERTISED_LISTENERS={given}"];

        var (properties, _) = await image.StartAsync(variables.Where(static each => !each.EndsWith('=')));

        Assert.Equal(advertised, properties!["advertised.listeners"]);
    }

    /// <summary>As overrides, and as variables unless they name the roles, which in a variable replace all defaults.</summary>
    private static IEnumerable<Dictionary<string, string>> LoadEachWay(string settings)
    {
        KeyValuePair<string, string>[] pairs =
            [.. settings.Split('|').Select(static each => each.Split('=', 2)).ToDictionary(parts => parts[0], parts => parts[1])];
        yield return NodePropertiesTests.Load(null, pairs, new Hashtable());
        if (settings.Contains("process.roles", StringComparison.Ordinal)) yield break;
        yield return NodePropertiesTests.Load(
            null, [], pairs.ToDictionary(pair => $"KAFKA_{pair.Key.Replace('.', '_').ToUpperInvariant()}", pair => pair.Value));
    }
}
