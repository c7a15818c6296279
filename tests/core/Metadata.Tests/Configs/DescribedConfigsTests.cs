using System.Text.Json;
using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Metadata.Tests.Configs;

/// <summary>Reproduces the DescribeConfigs responses of a running Apache Kafka.</summary>
public class DescribedConfigsTests
{
    private static readonly Dictionary<string, string> Nothing = [];
    private readonly JsonElement _responses = Golden.Read("describe-configs.json").GetProperty("answers");

    private JsonElement[] Configs(string response) => [.. _responses.GetProperty(response)[0].Items("configs")];

    private ConfigResolver Resolver() => new(Configs("broker")
        .SelectMany(config => config.Items("synonyms"))
        .Where(synonym => synonym.GetProperty("source").GetInt32() == (int)ConfigSource.StaticBroker)
        .ToDictionary(synonym => synonym.Text("name")!, synonym => synonym.Text("value")!));

    private static DynamicBrokerConfigs Dynamic { get; } = new(
        new Dictionary<string, string> { ["num.io.threads"] = "9" },
        new Dictionary<string, string> { ["min.insync.replicas"] = "1", ["log.cleaner.threads"] = "2" });

    [Fact]
    public void Broker_configs_match_the_recording() => AssertSame("broker", Resolver().DescribeBroker(Dynamic));

    [Fact]
    public void Cluster_default_configs_match_the_recording() => AssertSame("broker-default", Resolver().DescribeClusterDefault(Dynamic));

    [Fact]
    public void Topic_configs_match_the_recording() =>
        AssertSame("topic", Resolver().DescribeTopic(new Dictionary<string, string> { ["retention.ms"] = "86400000" }, Dynamic));

    [Fact]
    public void Group_configs_match_the_recording() =>
        AssertSame(
            "group", Resolver().DescribeGroup(new Dictionary<string, string> { ["consumer.session.timeout.ms"] = "46000" }, Dynamic));

    [Fact]
    public void Unset_group_configs_match_the_recording() => AssertSame("group-unset", Resolver().DescribeGroup(Nothing, Dynamic));

    [Fact]
    public void Client_metrics_configs_match_the_recording() =>
        AssertSame("client-metrics", ConfigResolver.DescribeClientMetrics(new Dictionary<string, string> { ["interval.ms"] = "1000" }));

    [Fact]
    public void Unset_client_metrics_configs_match_the_recording() =>
        AssertSame("client-metrics-unset", ConfigResolver.DescribeClientMetrics(Nothing));

    // The recording shows folders as <path>.
    private static string? Masked(string? value) => value is "/tmp/kafka-logs" or "/usr/bin/kinit" ? "<path>" : value;

    private void AssertSame(string response, IReadOnlyList<EffectiveConfig> actual)
    {
        Dictionary<string, EffectiveConfig> byName = actual.ToDictionary(config => config.Name);
        foreach (JsonElement expected in Configs(response))
        {
            string name = expected.Text("name")!;
            Assert.True(byName.TryGetValue(name, out EffectiveConfig? config), name);
            Assert.Equal((name, expected.Text("value")), (name, Masked(config.Value)));
            Assert.Equal((name, expected.Flag("readOnly")), (name, config.IsReadOnly));
            Assert.Equal((name, expected.GetProperty("source").GetInt32()), (name, (int)config.Source));
            Assert.Equal((name, expected.Flag("sensitive")), (name, config.IsSensitive));
            Assert.Equal((name, expected.GetProperty("type").GetInt32()), (name, (int)config.Type));
            Assert.Equal(
                expected.Items("synonyms").Select(s => (s.Text("name"), s.Text("value"), s.GetProperty("source").GetInt32())),
                config.Synonyms.Select(s => ((string?)s.Name, Masked(s.Value), (int)s.Source)));
        }
    }
}
