using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class AuthenticationTests
{
    [Fact]
    public async Task Users_authenticate_with_each_mechanism_and_have_their_own_permissions()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.CreateTopicAsync("orders");
        await broker.AddUserAsync(ScramHash.Sha256, "ann", "pencil");
        await broker.AddUserAsync(ScramHash.Sha512, "ann", "pencil");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Topic, "orders");

        ISaslClient[] users =
        [
            new PlainClient("ann", "secret"), new ScramClient(ScramHash.Sha256, "ann", "pencil", "n1"),
            new ScramClient(ScramHash.Sha512, "ann", "pencil", "n2"),
        ];
        foreach (ISaslClient user in users)
        {
            using TestClient client = await broker.ConnectAsync("CLIENTS");
            Assert.Equal(ErrorCode.None, (await client.AuthenticateAsync(user)).ErrorCode);
            Assert.Equal(ErrorCode.None, await client.DescribeOrdersAsync());
        }

        using TestClient bob = await broker.ConnectAsync("CLIENTS");
        await bob.AuthenticateAsync(new PlainClient("bob", "secret"));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await bob.DescribeOrdersAsync());
        await broker.AllowAsync("User:bob", AclOperation.Describe, AclResourceType.Topic, "orders");
        Assert.Equal(ErrorCode.None, await bob.DescribeOrdersAsync());
    }

    [Theory]
    [InlineData("PLAIN", "ann", "wrong")]
    [InlineData("PLAIN", "nobody", "secret")]
    [InlineData("SCRAM-SHA-256", "ann", "wrong")]
    [InlineData("SCRAM-SHA-256", "nobody", "secret")]
    public async Task A_wrong_password_closes_the_connection(string mechanism, string user, string password)
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.AddUserAsync(ScramHash.Sha256, "ann", "pencil");
        using TestClient client = await broker.ConnectAsync("CLIENTS");
        SaslAuthenticateResponse response = await client.AuthenticateAsync(
            ScramHash.Of(mechanism) is { } hash ? new ScramClient(hash, user, password, "n") : new PlainClient(user, password));
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, response.ErrorCode);
        Assert.True(await client.IsClosedByBrokerAsync());
    }

    [Fact]
    public async Task Each_mechanism_finds_its_module_in_a_file_and_a_lone_node_needs_no_user_of_its_own()
    {
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $"KafkaServer {{ a.ScramLoginModule required; {SecuredBroker.Users} }};");
        await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["listeners"] = "CLIENTS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            ["listener.security.protocol.map"] = "CONTROLLER:SASL_PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
            ["inter.broker.listener.name"] = "CLIENTS",
            ["sasl.enabled.mechanisms"] = "GSSAPI,SCRAM-SHA-256,PLAIN",
            ["listener.name.clients.plain.sasl.server.callback.handler.class"] =
                "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler",
            ["java.security.auth.login.config"] = file,
        });
        File.Delete(file);
        Assert.Equal("bob", await broker.PrincipalOfAsync(new PlainClient("bob", "secret")));
    }

    [Theory]
    [InlineData("ann", ErrorCode.None)]
    [InlineData("root", ErrorCode.SaslAuthenticationFailed)]
    public async Task Reauthentication_must_keep_the_same_user(string user, ErrorCode expected)
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(("connections.max.reauth.ms", "600000"));
        using TestClient client = await broker.ConnectAsync("CLIENTS");
        Assert.Equal(600_000, (await client.AuthenticateAsync(new PlainClient("ann", "secret"))).SessionLifetimeMs);
        Assert.Equal(expected, (await client.AuthenticateAsync(new PlainClient(user, "secret"))).ErrorCode);
    }

    [Fact]
    public async Task Nothing_is_served_before_authentication()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync("CLIENTS");
        await client.SendAsync(new MetadataRequest(), 12);
        Assert.True(await client.IsClosedByBrokerAsync());
    }
}
