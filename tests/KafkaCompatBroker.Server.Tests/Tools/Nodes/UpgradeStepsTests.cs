using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Tests.Nodes;

/// <summary>A step is named if it applies or cannot be ruled out, and an ordinary cluster has none.</summary>
public sealed class UpgradeStepsTests
{
    private const string Jaas = "listener.name.clients.oauthbearer.sasl.jaas.config";
    private const string Module = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";

    [Fact]
    public void The_steps_are_those_of_this_release() =>
        Assert.Equal(typeof(Toolbox).Assembly.GetName().Version!.ToString(2), UpgradeSteps.Current.ToString(2));

    [Fact]
    public async Task Only_the_ACLs_whose_hosts_the_previous_release_does_not_match_are_named()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using ClusterClient client = new(new ClientSettings([new("127.0.0.1", broker.Port)]));
        UpgradeSteps steps = new(Node(), new(), () => client);
        await AddAsync(AclPermission.Allow, "*", "10.0.0.1", "10.0.0.0/8", "2001:db8::/32", "2001:db8:0:0:0:0:0:1", "localhost");
        Assert.Empty(steps.Forth(UpgradeSteps.Previous).Steps);
        Assert.Empty(steps.Back().Steps);

        await AddAsync(AclPermission.Allow, "2001:db8::1", "fe80:0:0:0:0:0:0:1");
        await AddAsync(AclPermission.Deny, "::ffff:10.0.0.1");

        Assert.Collection(
            steps.Forth(UpgradeSteps.Previous).Steps,
            static step => Assert.Matches("start to match.* Allow Read for User:ann from 2001:db8::1 on Topic orders.*allowed", step),
            static step => Assert.Contains("from fe80:0:0:0:0:0:0:1 ", step),
            static step => Assert.Matches("Deny Read for User:ann from ::ffff:10.0.0.1 .*denied", step));
        Assert.Equal(
            ["2001:db8:0:0:0:0:0:1.", "fe80:0:0:0:0:0:0:1/128.", "10.0.0.1."],
            steps.Back().Steps.Select(static step => step.Split(' ')[^1]));

        await AddAsync(AclPermission.Deny, [.. Enumerable.Range(1, 20).Select(static number => $"::{number}")]);
        Assert.Contains("3 more ACL(s)", steps.Forth(UpgradeSteps.Previous).Steps[^1]);

        Task AddAsync(AclPermission permission, params string[] hosts)
        {
            Acl usual = Grants.On(AclResourceType.Topic, "orders") with { Principal = "User:ann", Operation = AclOperation.Read };
            Acl[] acls = [.. hosts.Select(host => usual with { Host = host, Permission = permission })];
            client.Call("createAcls", AclRequests.Create(acls));
            return UntilAsync(() => !acls.Except(broker.Server.Metadata.Image.Acls.Values.Select(Acl.Of)).Any());
        }
    }

    [Fact]
    public void What_cannot_be_read_is_named_and_is_a_step_unless_the_node_is_down()
    {
        UpgradeSteps running = new(Node(), new(), NoCluster);
        Assert.Contains("unknown whether an ACL", Assert.Single(running.Forth(UpgradeSteps.Previous).Steps));
        Assert.Contains("will ignore an ACL", Assert.Single(running.Back().Steps));

        UpgradeAdvice down = new UpgradeSteps(Node(), own: null, NoCluster).Forth(UpgradeSteps.Previous);
        Assert.Empty(down.Steps);
        Assert.Contains("unknown whether an ACL", down.Notes[0]);
    }

    [Fact]
    public void Without_an_authorizer_the_cluster_is_not_asked_and_a_release_cannot_be_skipped()
    {
        UpgradeSteps steps = new(Node(("authorizer.class.name", "")), new(), NoCluster);

        Assert.Empty(steps.Forth(UpgradeSteps.Previous).Steps);
        Assert.Contains("Roll to 0.10.0 first", Assert.Single(steps.Forth(new(0, 9, 0)).Steps));
    }

    [Theory]
    [InlineData(null, "does not tell its release")]
    [InlineData("0.9.0", "unknown whether")]
    [InlineData("0.10.0", "unknown whether")]
    public async Task After_a_stop_of_all_nodes_nothing_is_asked(string? installed, string note)
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.Server.StopAsync();
        using ToolContext context = ToolRun.Context(Stream.Null, Stream.Null, Stream.Null);
        BrokerConfig node = Node(("log.dirs", Path.Combine(broker.Directory, "data")));

        UpgradeAdvice advice = UpgradeCheck.Find(context, node, $"{UpgradeSteps.Current}", installed);

        Assert.Empty(advice.Steps);
        Assert.Contains(note, advice.Notes[0]);
    }

    [Theory]
    [InlineData("", "", null, null, "The listener CLIENTS")]
    [InlineData("localhost", "", null, null, null)]
    [InlineData("", "unsecuredLoginStringClaim_sub=node", null, null, null)]
    [InlineData("", "", "sasl.enabled.mechanisms", "PLAIN", null)]
    [InlineData("", "", "listener.name.clients.sasl.oauthbearer.expected.issuer", "company", null)]
    [InlineData("", "unsecuredLoginStringClaim_sub=node", Jaas, null, "Unless its dynamic")]
    [InlineData("localhost", "", "listeners", "PLAINTEXT://:9092,CLIENTS://:9094,CONTROLLER://:9093", "The listener CLIENTS")]
    public void A_listener_is_named_if_it_will_refuse_every_token(string host, string options, string? dynamic, string? value, string? step)
    {
        BrokerConfig node = Node(
            ("listeners", $"PLAINTEXT://:9092,CLIENTS://{host}:9094,CONTROLLER://:9093"), ("sasl.enabled.mechanisms", "OAUTHBEARER"),
            (Jaas, $"{Module} {options};"), ("authorizer.class.name", ""));
        DescribeFindingsResponse own =
            new() { Settings = dynamic is null ? [] : [new() { Name = dynamic, Value = value, Source = (sbyte)PropertySource.Broker }] };
        UpgradeSteps steps = new(node, own, NoCluster);

        foreach (UpgradeAdvice advice in (UpgradeAdvice[])[steps.Forth(UpgradeSteps.Previous), steps.Back()])
        {
            if (step is null) Assert.Empty(advice.Steps);
            else Assert.StartsWith(step, Assert.Single(advice.Steps));
        }
    }

    private static ClusterClient NoCluster() => throw new ToolFailure("No broker responds.");

    private static BrokerConfig Node(params (string, string)[] properties) => BrokerConfig.From(SecuredBroker.Properties(
    [
        ("process.roles", "broker,controller"), ("node.id", "1"), ("controller.listener.names", "CONTROLLER"),
        ("controller.quorum.voters", "1@127.0.0.1:0"), .. properties,
    ]));
}
