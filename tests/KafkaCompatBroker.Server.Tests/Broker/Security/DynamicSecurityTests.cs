using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>A dynamic change of security is applied or refused, never confirmed and ignored.</summary>
public sealed class DynamicSecurityTests
{
    private const string Users = "listener.name.clients.plain.sasl.jaas.config";
    private const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    [Fact]
    public async Task A_removed_user_and_a_disabled_mechanism_are_gone_at_once()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        Assert.Equal("bob", await broker.PrincipalOfAsync(new PlainClient("bob", "secret")));
        Assert.Equal(ErrorCode.None, (await SetAsync(admin, Users, $"{Module} user_ann=\"renewed\";")).ErrorCode);
        await UntilAsync(async () => await broker.PrincipalOfAsync(new PlainClient("bob", "secret")) is null);
        Assert.Equal("ann", await broker.PrincipalOfAsync(new PlainClient("ann", "renewed")));

        Assert.Equal(ErrorCode.None, (await SetAsync(admin, "sasl.enabled.mechanisms", "SCRAM-SHA-512")).ErrorCode);
        await UntilAsync(async () =>
        {
            using TestClient client = await broker.ConnectAsync("CLIENTS");
            var response = await client.CallAsync(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
            return response is { ErrorCode: ErrorCode.UnsupportedSaslMechanism, Mechanisms: ["SCRAM-SHA-512"] };
        });
    }

    [Fact]
    public async Task A_change_that_could_have_no_effect_is_refused_by_name()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("inter.broker.listener.name", "CLIENTS"), ("sasl.mechanism.inter.broker.protocol", "PLAIN"),
            ("super.users", "User:ANONYMOUS;User:node"), (Users, $"{Module} username=node password=secret user_node=secret;"));
        using TestClient admin = await broker.ConnectAsync();
        foreach ((string name, string value) in ((string, string)[])
        [
            ("super.users", "User:root"), ("allow.everyone.if.no.acl.found", "false"), ("console.mode", "off"),
            ("metrics.login.required", "true"),
            ("javax.net.ssl.trustStore", "/trust.jks"), ("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512"),
            ("listener.name.clients.sasl.jaas.config", $"{Module};"), (Users, "no module"), (Users, $"{Module} user_node=secret;"),
        ])
        {
            var response = await SetAsync(admin, name, value);
            Assert.Equal((name, ErrorCode.InvalidRequest), (name, response.ErrorCode));
            Assert.Contains(name, response.ErrorMessage, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_older_alter_configs_is_validated_and_applied_alike()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        Assert.Equal(ErrorCode.InvalidRequest, await ReplaceAsync(Users, "no module"));
        Assert.Equal(ErrorCode.InvalidRequest, await ReplaceAsync("super.users", "User:root"));
        Assert.Equal(ErrorCode.None, await ReplaceAsync(Users, $"{Module} user_ann=secret;"));
        await UntilAsync(async () => await broker.PrincipalOfAsync(new PlainClient("bob", "secret")) is null);

        async Task<ErrorCode> ReplaceAsync(string name, string value)
        {
            AlterConfigsRequest.AlterConfigsResource resource = new()
            {
                ResourceType = (sbyte)ConfigResourceType.Broker,
                ResourceName = "1",
                Configs = [new() { Name = name, Value = value }],
            };
            var response = await admin.CallAsync(new AlterConfigsRequest { Resources = [resource] }, 2);
            return Assert.Single(response.Responses).ErrorCode;
        }
    }

    [Fact]
    public async Task A_change_for_a_broker_that_another_node_cannot_validate_is_refused()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        using TestClient controller = await TestClient.ConnectAsync(cluster.ControllerPort);
        using TestClient other = await cluster.Brokers[1].ConnectAsync();
        foreach (TestClient admin in (TestClient[])[controller, other])
        {
            var response = await SetAsync(admin, Users, "no module");
            Assert.Contains("must be validated by node 1", response.ErrorMessage, StringComparison.Ordinal);
        }

        Assert.Equal(ErrorCode.None, (await SetAsync(controller, "log.retention.ms", "1000000")).ErrorCode);
    }

    [Fact]
    public async Task A_standby_controller_validates_a_change_that_the_active_one_receives_for_it()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false);
        Dictionary<int, ErrorCode> usable = [];
        await UntilAsync(async () =>
        {
            foreach (TestBroker receiver in quorum.Brokers)
            {
                using TestClient admin = await receiver.ConnectAsync("CONTROLLER");
                string id = $"{quorum.Brokers.First(node => node != receiver).Server.NodeId}";
                var unusable = await admin.SetAsync(ConfigResourceType.Broker, id, "listener.security.protocol.map", "PLAINTEXT:SSL");
                if (unusable.ErrorMessage?.StartsWith($"Node {id} rejects", StringComparison.Ordinal) != true) return false;
                var response = await admin.SetAsync(ConfigResourceType.Broker, id, "ssl.client.auth", "required");
                usable[receiver.Server.NodeId] = response.ErrorCode;
            }

            return usable.ContainsValue(ErrorCode.None);
        });
        Assert.All(usable.Values, code => Assert.Contains(code, (ErrorCode[])[ErrorCode.None, ErrorCode.NotController]));
    }

    private static Task<IncrementalAlterConfigsResponse.AlterConfigsResourceResponse> SetAsync(
        TestClient admin, string name, string value) => admin.SetAsync(ConfigResourceType.Broker, "1", name, value);
}
