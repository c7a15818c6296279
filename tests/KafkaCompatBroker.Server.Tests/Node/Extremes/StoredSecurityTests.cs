using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Node.Tests.Extremes;

/// <summary>A stored value that cannot be applied lets nobody in, and turns no validation off.</summary>
public sealed class StoredSecurityTests
{
    private const string Basic = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
    private const string Prefix = "listener.name.clients.";
    private const string Users = Prefix + "plain.sasl.jaas.config";

    private static readonly (string, string?) Conflict = ("cordoned.log.dirs", "/gone");

    [Fact]
    public async Task A_conflict_elsewhere_reopens_no_listener()
    {
        await using TestBroker node = await SecuredBroker.StartAsync();
        await StoreAsync(node, ("listeners", Basic), Conflict);

        await node.RestartAsync();

        Assert.DoesNotContain("CLIENTS", node.Server.Endpoints.Keys);
    }

    [Fact]
    public async Task A_mechanism_whose_validator_is_a_java_class_is_disabled()
    {
        await using TestBroker node = await SecuredBroker.StartAsync();
        await StoreAsync(
            node, (Prefix + "sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER"),
            (Prefix + "oauthbearer.sasl.server.callback.handler.class", "com.example.Validator"),
            (Prefix + "oauthbearer.sasl.jaas.config", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;"));

        await node.RestartAsync();

        Assert.Equal(ErrorCode.UnsupportedSaslMechanism, await HandshakeAsync(node, "OAUTHBEARER"));
        Assert.Equal("bob", await node.PrincipalOfAsync(new PlainClient("bob", "secret")));
    }

    [Fact]
    public async Task An_added_listener_that_names_a_java_class_stays_closed()
    {
        await using TestBroker node = await SecuredBroker.StartAsync(("listeners", Basic));
        await StoreAsync(
            node, ("listeners", $"{Basic},CLIENTS://127.0.0.1:0"), (Prefix + "principal.builder.class", "com.example.Builder"));

        await UntilAsync(async () =>
        {
            using TestClient client = await node.ConnectAsync();
            DescribeFindingsResponse response = await client.CallAsync(new DescribeFindingsRequest(), 0);
            return response.Findings.SelectMany(static finding => finding.Details).Any(static line => line.Contains("CLIENTS cannot be"));
        });

        Assert.DoesNotContain("CLIENTS", node.Server.Endpoints.Keys);
        Assert.Equal(ErrorCode.None, await AlterAsync(node, "listener.name.plaintext.ssl.client.auth", "none"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("jaas=")]
    [InlineData("jaas=org.apache.kafka.common.security.plain.PlainLoginModule required user_ann")]
    public async Task A_revoked_user_does_not_return_while_the_file_of_the_users_is_missing_or_cut(string? content)
    {
        using ScratchDirectory files = new();
        if (content is not null) files.Write("users", content);
        await using TestBroker node = await SecuredBroker.StartAsync(
            ("config.providers", "file"), ("config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider"));
        await StoreAsync(node, (Users, $"${{file:{files["users"]}:jaas}}"));

        await node.RestartAsync();

        Assert.Equal(ErrorCode.UnsupportedSaslMechanism, await HandshakeAsync(node, "PLAIN"));
        files.Write("users", "jaas=org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=secret;");
        await UntilAsync(async () => await HandshakeAsync(node, "PLAIN") == ErrorCode.None);
        Assert.Equal("ann", await node.PrincipalOfAsync(new PlainClient("ann", "secret")));
        Assert.Null(await node.PrincipalOfAsync(new PlainClient("bob", "secret")));
    }

    [Fact]
    public async Task Changes_are_validated_while_a_conflict_is_stored()
    {
        await using TestBroker node = await SecuredBroker.StartAsync();
        await StoreAsync(node, Conflict);
        await node.RestartAsync();

        Assert.Equal(ErrorCode.InvalidRequest, await AlterAsync(node, Users, "no module"));
        Assert.Equal(ErrorCode.InvalidRequest, await AlterAsync(node, "listeners", "CONTROLLER://127.0.0.1:0"));
        Assert.Equal(ErrorCode.None, await AlterAsync(node, Users, SecuredBroker.Users));
    }

    [Fact]
    public async Task Two_unusable_values_can_be_deleted_one_by_one()
    {
        const string Lifetime = Prefix + "plain.connections.max.reauth.ms";
        await using TestBroker node = await SecuredBroker.StartAsync();
        await StoreAsync(node, (Users, "no module"), (Lifetime, "never"));
        await node.RestartAsync();

        Assert.Equal(ErrorCode.None, await AlterAsync(node, Users, null));
        Assert.Equal(ErrorCode.None, await AlterAsync(node, Lifetime, null));
    }

    // As a controller of Apache Kafka does, which checks nothing.
    private static Task<bool> StoreAsync(TestBroker node, params (string Name, string? Value)[] configs) => node.Server.Shell!.ExecuteAsync(
        (_, _) => new Decision<bool>(
            [.. configs.Select(static each => new ConfigRecord
            {
                ResourceType = (sbyte)ConfigResourceType.Broker,
                ResourceName = "1",
                Name = each.Name,
                Value = each.Value,
            })],
            true),
        default);

    private static async Task<ErrorCode> AlterAsync(TestBroker node, string name, string? value)
    {
        using TestClient client = await node.ConnectAsync();
        return (await client.CallAsync(ConfigRequests.Alter(ConfigResourceType.Broker, "1", [(name, value)]), 1)).Responses[0].ErrorCode;
    }

    private static async Task<ErrorCode> HandshakeAsync(TestBroker node, string mechanism)
    {
        using TestClient client = await node.ConnectAsync("CLIENTS");
        return (await client.CallAsync(new SaslHandshakeRequest { Mechanism = mechanism }, 1)).ErrorCode;
    }
}
