using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Metadata.Tests.Configs;

public sealed class TieredTopicRulesTests
{
    private const string On = "remote.storage.enable=true ";

    private readonly ConfigResolver _resolver = new(Parse("remote.log.storage.system.enable=true log.retention.ms=1000"));

    [Theory]
    [InlineData("cleanup.policy=compact,delete",
        "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.")]
    [InlineData("local.retention.ms=1001",
        "Invalid value 1001 for configuration local.retention.ms: Value must not be more than retention.ms property value: 1000")]
    [InlineData("retention.bytes=0 local.retention.bytes=-1",
        "Invalid value -1 for configuration local.retention.bytes: Value must not be -1 as retention.bytes value is set as 0.")]
    [InlineData("remote.copy.lag.ms=1001",
        "Invalid value 1001 for configuration remote.copy.lag.ms: Value must not exceed local.retention.ms (effective value: 1000)")]
    [InlineData("local.retention.bytes=5 remote.copy.lag.bytes=6",
        "Invalid value 6 for configuration remote.copy.lag.bytes: Value must not exceed local.retention.bytes (effective value: 5)")]
    [InlineData("remote.log.copy.disable=true local.retention.ms=999",
        "When `remote.log.copy.disable` is set to true, the `local.retention.ms` and `retention.ms` must be set to the identical value "
        + "because there will be no more logs copied to the remote storage.")]
    public void Rules_bind_only_a_tiered_topic(string configs, string message)
    {
        Assert.Equal(ConfigProblem.Config(message), Check(On + configs));
        Assert.Null(Check(configs));
    }

    [Theory]
    [InlineData("cleanup.policy=")]
    [InlineData("local.retention.ms=1000 remote.copy.lag.ms=1000 remote.log.copy.disable=true")]
    [InlineData("retention.ms=-1 local.retention.ms=-1 remote.copy.lag.ms=5000")]
    [InlineData("retention.bytes=-7 local.retention.bytes=1 remote.copy.lag.bytes=-1")]
    public void Values_at_the_limits_are_accepted(string configs) => Assert.Null(Check(On + configs));

    [Theory]
    [InlineData(On, "remote.storage.enable=false", true)]
    [InlineData(On, "", true)]
    [InlineData(On, "remote.log.delete.on.disable=true", false)]
    [InlineData(On, On, false)]
    [InlineData("", "remote.storage.enable=false", false)]
    public void Switching_off_must_be_confirmed(string before, string after, bool isRefused) =>
        Assert.Equal(isRefused, TopicConfigRules.CheckChange(Parse(before), Parse(after), _resolver) is not null);

    private static Dictionary<string, string> Parse(string configs) => configs.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);

    private ConfigProblem? Check(string configs) => TopicConfigRules.Check(Parse(configs), _resolver, DynamicBrokerConfigs.None);
}
