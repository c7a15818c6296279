using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class OwnSettingsTests
{
    private const sbyte Set = 0;

    private readonly ControllerFixture _cluster = new();

    [Theory]
    [InlineData("balance.mode", "always")]
    [InlineData("balance.disk.percent", "101")]
    [InlineData("balance.topics.exclude", "a)|(b")]
    [InlineData("balance.topics.exclude", @"(a)\1")]
    public void An_invalid_value_is_refused_in_the_file_and_at_run_time(string name, string value)
    {
        Assert.Contains(name, Assert.Single(BrokerConfigRules.CheckStatic(new Dictionary<string, string> { [name] = value })));
        Assert.Contains(name, _cluster.Alter(ConfigResource.AllBrokers, name, Set, value).ErrorMessage);
    }

    [Fact]
    public void A_setting_is_refused_for_a_single_broker() =>
        Assert.Contains("whole cluster", _cluster.Alter(ConfigResource.Broker(1), "balance.mode", Set, "auto").ErrorMessage);

    [Fact]
    public void A_setting_is_described_with_its_value_and_only_when_it_is_set()
    {
        ConfigResolver resolver = new(new Dictionary<string, string>());
        _cluster.Alter(ConfigResource.AllBrokers, "balance.mode", Set, "auto");

        EffectiveConfig described = Assert.Single(
            resolver.DescribeBroker(_cluster.Image.DynamicConfigsOf(1)), config => OwnSettings.Find(config.Name) is not null);

        Assert.Equal(("balance.mode", "auto", false), (described.Name, described.Value, described.IsSensitive));
    }

    [Fact]
    public void Replacing_all_properties_keeps_the_settings()
    {
        _cluster.Alter(ConfigResource.AllBrokers, "balance.mode", Set, "auto");
        _cluster.Alter(ConfigResource.AllBrokers, "log.retention.ms", Set, "1000");

        _cluster.Run(_cluster.Controller.AlterConfigs(
            new AlterConfigsRequest { Resources = [new() { ResourceType = (sbyte)ConfigResourceType.Broker, ResourceName = "" }] }));

        Assert.Equal(["balance.mode", "min.insync.replicas"], _cluster.Image.ConfigsOf(ConfigResource.AllBrokers).Keys);
    }

    [Fact]
    public void An_invalid_value_that_Apache_Kafka_stored_is_skipped() => Assert.Equal("repair", OwnSettings.ValueOf(
        BalanceDefinitions.Mode, new(new Dictionary<string, string> { ["balance.mode"] = "repair" }),
        new Dictionary<string, string> { ["balance.mode"] = "always" }));

    [Fact]
    public void A_client_cannot_change_the_notes() =>
        Assert.Equal(ErrorCode.InvalidRequest, _cluster.Alter(OwnNotes.Resource, "node.1", Set, "drain").ErrorCode);
}
