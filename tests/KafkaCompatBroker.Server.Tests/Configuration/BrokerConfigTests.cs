using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Configuration.Tests;

/// <summary>Properties as people write them.</summary>
public sealed class BrokerConfigTests
{
    private static readonly Dictionary<string, string> Node = new()
    {
        ["process.roles"] = "broker,controller",
        ["node.id"] = "1",
        ["listeners"] = "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
        ["controller.listener.names"] = "CONTROLLER",
        ["controller.quorum.bootstrap.servers"] = "127.0.0.1:9093",
        ["log.dirs"] = "/a",
    };

    [Theory]
    [InlineData("log.dirs", "/a/ , /b")]
    [InlineData("log.dirs", " /a,/b/ ")]
    [InlineData("log.dirs", "/a/../a,/b//")]
    [InlineData("log.dirs", "/a,/b,/a/")]
    public void Log_directory_paths_are_normalized(string name, string value) =>
        Assert.Equal(["/a", "/b"], With((name, value)).LogDirectories);

    [Theory]
    [InlineData("listeners", "PLAINTEXT://127.0.0.1:9092 , CONTROLLER://127.0.0.1:9093")]
    [InlineData("advertised.listeners", "PLAINTEXT://127.0.0.1:9092 , CONTROLLER://127.0.0.1:9093")]
    [InlineData("process.roles", "broker , controller")]
    [InlineData("controller.quorum.bootstrap.servers", "127.0.0.1:9093 , 127.0.0.1:9094")]
    public void Whitespace_around_list_items_is_ignored(string name, string value) =>
        Assert.Equal(["PLAINTEXT", "CONTROLLER"], With((name, value)).Listeners.Select(static listener => listener.Name));

    /// <summary>The messages match those of Apache Kafka 4.4.0 for the same properties.</summary>
    [Theory]
    [InlineData("`node.id` and `broker.id` must be set to the same value", "broker.id=2")]
    [InlineData("Only one of inter.broker.listener.name and security.inter.broker.protocol should be set",
        "inter.broker.listener.name=PLAINTEXT", "security.inter.broker.protocol=PLAINTEXT")]
    [InlineData("inter.broker.listener.name must be a listener name defined in advertised.listeners", "inter.broker.listener.name=NOPE")]
    [InlineData("must be equal to or a subset of the ones defined in listeners. Found SSL", "advertised.listeners=SSL://h:1")]
    [InlineData("advertised.listeners cannot use the nonroutable meta-address 0.0.0.0", "advertised.listeners=PLAINTEXT://0.0.0.0:1")]
    [InlineData("There must be at least one broker advertised listener", "listeners=CONTROLLER://:9093")]
    [InlineData("controller.listener.names must contain at least one value appearing in", "listeners=PLAINTEXT://:9092")]
    [InlineData("controller.listener.names must only contain values appearing in", "controller.listener.names=CONTROLLER,OTHER")]
    [InlineData("controller.listener.names must not contain a value appearing in", "process.roles=broker")]
    [InlineData("The listeners config must only contain KRaft controller listeners", "process.roles=controller")]
    [InlineData("the node id 1 must be included in the set of voters", "controller.quorum.voters=2@h:1")]
    [InlineData("the node id 1 must not be included in the set of voters", "process.roles=broker", "controller.quorum.voters=1@h:1")]
    [InlineData("controller.quorum.voters", "controller.quorum.voters=1@h")]
    [InlineData("controller.quorum.voters", "controller.quorum.voters=1@h:1,1@i:1")]
    [InlineData("controller.quorum.bootstrap.servers", "controller.quorum.bootstrap.servers=h")]
    [InlineData("Unknown compression type id: 9", "offsets.topic.compression.codec=9")]
    [InlineData("Disabling the 'classic' protocol is not supported.", "group.coordinator.rebalance.protocols=consumer")]
    [InlineData("early.start.listeners contains listener FOO", "early.start.listeners=FOO")]
    [InlineData("Unable to parse a listener name from abc", "listeners=abc")]
    [InlineData("No security protocol defined for listener FOO", "listeners=FOO://:1,CONTROLLER://:2")]
    [InlineData("Each listener must have a different name", "listeners=PLAINTEXT://:1,PLAINTEXT://:2,CONTROLLER://:3")]
    [InlineData("Invalid security protocol `XYZ` defined in listener.security.protocol.map", "listener.security.protocol.map=A:XYZ")]
    [InlineData("max.connections.per.ip can be set to zero only if", "max.connections.per.ip=0")]
    [InlineData("group.consumer.session.timeout.ms must be greater than or equal to group.consumer.min.session.timeout.ms",
        "group.consumer.session.timeout.ms=1")]
    [InlineData("Configuration 'log.dirs' must not be empty", "log.dirs= ")]
    [InlineData("All entries in cordoned.log.dirs must be present", "cordoned.log.dirs=/b")]
    public void Properties_that_contradict_each_other_are_refused(string message, params string[] properties) =>
        Assert.Contains(message, Refusal(properties), StringComparison.Ordinal);

    [Theory]
    [InlineData("authorizer.class.name=com.example.Authorizer")]
    [InlineData("create.topic.policy.class.name=my.Policy")]
    [InlineData("alter.config.policy.class.name=my.Policy")]
    [InlineData("principal.builder.class=my.Builder")]
    [InlineData("listener.name.plaintext.principal.builder.class=my.Builder")]
    [InlineData("client.quota.callback.class=my.Quotas")]
    public void An_unsupported_security_property_fails_startup_and_is_named_in_the_error(string property) =>
        Assert.StartsWith(property.Split('=')[0], Refusal(property), StringComparison.Ordinal);

    [Theory]
    [InlineData("authorizer.class.name=")]
    [InlineData("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")]
    [InlineData("principal.builder.class=org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder")]
    [InlineData("listener.name.external.plain.sasl.jaas.config=secret")]
    [InlineData("ssl.keystore.location=/unused")]
    [InlineData("super.users=User:admin")]
    public void Values_that_have_no_effect_in_Kafka_are_accepted(string property) => With(Split(property));

    [Fact]
    public void Any_property_value_is_accepted_or_rejected_with_a_config_error()
    {
        string[] values = ["", " ", "abc", "-1", "0", "99999999999999999999", ",", "a,,b", "://", ":", "*", "[", "a\0b"];
        foreach (string name in ConfigDefinitions.Broker.Definitions.Select(static definition => definition.Name))
        {
            foreach (string value in values)
            {
                Exception? thrown = Record.Exception(() =>
                {
                    BrokerConfig config = With((name, value));
                    return (config.NetworkOptions(), config.LogStoreOptions(), config.InterBrokerListener, config.ControllerListener);
                });
                Assert.True(thrown is null or BrokerConfigException, $"{name}={value}: {thrown}");
            }
        }
    }

    [Fact]
    public void Only_the_listeners_that_are_named_are_advertised() =>
        Assert.Equal(["A"], With(
            ("listeners", "A://:1,B://:2,CONTROLLER://:3"),
            ("listener.security.protocol.map", "A:PLAINTEXT,B:PLAINTEXT,CONTROLLER:PLAINTEXT"),
            ("advertised.listeners", "A://h:1"), ("inter.broker.listener.name", "a"))
                .Listeners.Where(static listener => listener is { IsAdvertised: true, IsController: false })
                .Select(static listener => listener.Name));

    [Fact]
    public async Task A_node_starts_on_the_directories_that_were_formatted()
    {
        await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["log.dirs"] = "{directory}/data/ , {directory}/more",
            ["metadata.log.dir"] = "{directory}/meta/",
        });

        Assert.True(File.Exists(Path.Combine(broker.Directory, "meta", "meta.properties")));
    }

    [Fact]
    public void Segments_are_mapped_unless_calls_are_chosen()
    {
        Assert.True(With().LogStoreOptions().MapsSegments);
        Assert.True(With(("log.segment.read.mode", "auto")).LogStoreOptions().MapsSegments);
        Assert.False(With(("log.segment.read.mode", "calls")).LogStoreOptions().MapsSegments);
        Assert.Equal("log.segment.read.mode=mmap: expected auto or calls.", Refusal("log.segment.read.mode=mmap"));
    }

    [Fact]
    public void What_a_replica_gives_up_is_kept_for_a_day_unless_another_time_is_chosen()
    {
        Assert.Equal(86_400_000, With().LogStoreOptions().KeptRetentionMs);
        Assert.Equal(0, With(("log.kept.retention.ms", "0")).LogStoreOptions().KeptRetentionMs);
        Assert.Equal("log.kept.retention.ms=-1: expected a number of at least 0.", Refusal("log.kept.retention.ms=-1"));
    }

    private static string Refusal(params string[] properties) =>
        Assert.Throws<BrokerConfigException>(() => With([.. properties.Select(Split)])).Message;

    private static (string Name, string Value) Split(string property) =>
        (property[..property.IndexOf('=')], property[(property.IndexOf('=') + 1)..]);

    private static BrokerConfig With(params (string Name, string Value)[] properties)
    {
        Dictionary<string, string> all = new(Node, StringComparer.Ordinal);
        foreach ((string name, string value) in properties) all[name] = value;
        return BrokerConfig.From(all);
    }
}
