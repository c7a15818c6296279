using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.Setup;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests.Nodes;

public sealed class SharedPropertyTests
{
    [Theory]
    [InlineData("log.retention.minutes=1", "log.retention.ms is 604800000 on node 1, but 60000 on node 2")]
    [InlineData("super.users=User:eve", "super.users is User:admin;User:node on node 1, but User:eve on node 2")]
    [InlineData("authorizer.class.name=", "authorizer.class.name is set on node 1, but not set on node 2")]
    [InlineData("acl.group.shop=User:eve", "acl.group.shop is not set on node 1, but User:eve on node 2")]
    [InlineData("listener.name.node.ssl.client.auth=none", "listener.name.node.ssl.client.auth is required on node 1, but none on node 2")]
    public void A_difference_is_named_with_its_values(string line, string expected) => Assert.Equal([expected], Compare(line));

    [Theory]
    [InlineData("log.retention.ms=604800000")]
    [InlineData("super.users=User:admin; User:node;")]
    [InlineData("allow.everyone.if.no.acl.found=False")]
    [InlineData("num.io.threads=2")]
    public void Another_spelling_role_or_size_is_no_difference(string line) => Assert.Empty(Compare(line));

    [Theory]
    [InlineData("old", 0)]
    [InlineData("new", 0)]
    [InlineData("other", 1)]
    public void During_a_rolling_change_a_broker_may_join_with_either_value(string value, int differences)
    {
        var brokers = ((string[])["old", "new", value]).Index()
            .ToDictionary(each => each.Index, each => new Dictionary<string, string> { ["super.users"] = each.Item });

        Assert.Equal(differences, PropertyDifference.Among(brokers, joining: 2).Length);
    }

    // Earlier releases compare by these names, and leave out a broker that lacks one.
    [Fact]
    public void The_properties_that_must_match_keep_their_released_names()
    {
        BrokerConfig node = BrokerConfig.From(JavaProperties.Parse(ServerProperties.OfFirst(["one"], "/data", false)));
        string[] released =
        [
            "allow.everyone.if.no.acl.found", "authorizer.class.name", "auto.create.topics.enable", "default.replication.factor",
            "delete.topic.enable", "delete.topic.keep.ms", "log.cleaner.delete.retention.ms", "log.cleaner.max.compaction.lag.ms",
            "log.cleaner.min.compaction.lag.ms", "log.cleanup.policy", "log.flush.interval.messages", "log.flush.interval.ms",
            "log.message.timestamp.type", "log.retention.bytes", "log.retention.ms", "min.insync.replicas", "offsets.retention.minutes",
            "remote.log.storage.system.enable", "super.users", "unclean.leader.election.enable",
        ];

        IEnumerable<string> names = SharedProperties.Of(node, DynamicBrokerConfigs.None).Keys;

        Assert.Equal(released, names.Where(name => !name.StartsWith("listener.", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("tier.garbage", "report")]
    [InlineData("tier.garbage", "")]
    [InlineData("log.scrub.enable", " ")]
    public void The_default_of_an_added_property_is_no_difference(string name, string value) => Assert.Empty(NodeConfiguration.Compare(
        new Dictionary<int, NodeConfiguration> { [1] = new([]), [2] = new([new(name, value, PropertySource.File)]) }));

    [Theory]
    [InlineData("log.retention.ms", true)]
    [InlineData("listener.name.node.ssl.client.auth", true)]
    [InlineData("listener.name.node.ssl.key.password", false)]
    public void Only_compared_dynamic_values_are_told(string name, bool isTold) => Assert.Equal(isTold, SharedProperties.DependOn(name));

    [Fact]
    [Trait("Group", "Slow")]
    public async Task The_doctor_names_a_difference_until_a_dynamic_default_ends_it()
    {
        await using var cluster = await TestCluster.StartVotersAsync(1, isDynamic: false);
        await cluster.Prepare(new Dictionary<string, string> { ["log.retention.bytes"] = "1000" }).RunAsync();

        await UntilAsync(ExamineAsync, text => text.Contains("log.retention.bytes is -1 on node 1, but 1000 on node 2"));
        await Commands.RunAsync(cluster.Brokers[0], "configs --alter --broker-defaults --add-config log.retention.bytes=-1");
        await UntilAsync(ExamineAsync, text => text.Contains("Releases:") && !text.Contains("mixedProperties"));

        async Task<string> ExamineAsync() => (await Commands.TryAsync(cluster.Brokers[0].Port, "doctor")).Text;
    }

    [Fact]
    public async Task A_broker_tells_its_properties_only_to_a_user_who_may_describe_them()
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync(CopiedCluster.Authorizer);
        using TestClient client = await cluster.Node.ConnectAsync();
        Assert.NotEmpty((await client.CallAsync(new DescribeFindingsRequest(), 0)).Properties);

        await cluster.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation Describe --operation ClusterAction --cluster");

        DescribeFindingsResponse response = await client.CallAsync(new DescribeFindingsRequest(), 0);
        Assert.Equal((ErrorCode.None, 0, 0), (response.ErrorCode, response.Properties.Length, response.Endpoints.Length));
        Assert.Equal((0, 0), (response.Settings.Length, response.Registrations.Length));
        await cluster.FailsAsync("cluster config", "DESCRIBE_CONFIGS");
    }

    private static IEnumerable<string> Compare(string line)
    {
        string first = ServerProperties.OfFirst(["one"], "/data", hasCompanyCertificates: false);
        string second = ServerProperties.Like(first, 2, "two", isController: false) + line;
        return PropertyDifference.Among(((string[])[first, second]).Select(text => BrokerConfig.From(JavaProperties.Parse(text)))
            .ToDictionary(node => node.NodeId, node => SharedProperties.Of(node, DynamicBrokerConfigs.None))).Select(each => $"{each}");
    }
}
