using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Testing;

/// <summary>A node with a plaintext listener for its operator and one on which other clients authenticate.</summary>
public static class SecuredBroker
{
    public const string Users =
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"secret\" user_bob=\"secret\" user_root=\"secret\";";

    /// <param name="properties">Properties that override the defaults.</param>
    public static Task<TestBroker> StartAsync(params (string Name, string Value)[] properties) =>
        TestBroker.StartAsync(Properties(properties));

    /// <inheritdoc cref="StartAsync"/>
    public static Dictionary<string, string> Properties(params (string Name, string Value)[] properties)
    {
        Dictionary<string, string> all = new()
        {
            ["listeners"] = "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
            ["inter.broker.listener.name"] = "PLAINTEXT",
            ["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
            ["listener.name.clients.plain.sasl.jaas.config"] = Users,
            ["connection.failed.authentication.delay.ms"] = "0",
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:ANONYMOUS;User:root",
        };
        foreach ((string name, string value) in properties) all[name] = value;
        return all;
    }

    /// <summary>Connects to the listener on which clients authenticate.</summary>
    public static Task<TestClient> ConnectAsync(this TestBroker broker, string listener) =>
        TestClient.ConnectAsync(broker.Server.Endpoints[listener].Port);

    /// <summary>Authenticates and returns the last response.</summary>
    public static async Task<SaslAuthenticateResponse> AuthenticateAsync(this TestClient client, ISaslClient user)
    {
        SaslHandshakeResponse handshake = await client.CallAsync(new SaslHandshakeRequest { Mechanism = user.Mechanism }, 1);
        Assert.Equal(ErrorCode.None, handshake.ErrorCode);
        byte[]? message = user.First();
        while (true)
        {
            SaslAuthenticateResponse response = await client.CallAsync(new SaslAuthenticateRequest { AuthBytes = message }, 2);
            if (response.ErrorCode != ErrorCode.None || (message = user.Next(response.AuthBytes.Span)) is null) return response;
        }
    }

    /// <summary>Creates SASL clients as a client with these properties does. If a property is given twice, the later value wins.</summary>
    public static Func<Task<ISaslClient>> User(string mechanism, params (string Name, string Value)[] properties)
    {
        NodeSecurity security = NodeSecurity.From(
            ListenerProperties.OfClient(Enumerable.Reverse(properties).DistinctBy(static entry => entry.Name).ToDictionary()),
            "SASL_PLAINTEXT",
            mechanism, TimeProvider.System, static _ => { });
        return async () => (await security.BeginAuthenticationAsync("127.0.0.1", CancellationToken.None))!;
    }

    /// <summary>
    /// Returns the principal that the broker authenticates the client as, which every CreateDelegationToken response contains; null if
    /// authentication fails.
    /// </summary>
    public static async Task<string?> PrincipalOfAsync(this TestBroker broker, ISaslClient user)
    {
        using TestClient client = await broker.ConnectAsync("CLIENTS");
        return (await client.AuthenticateAsync(user)).ErrorCode == ErrorCode.SaslAuthenticationFailed ? null
            : (await client.CallAsync(new CreateDelegationTokenRequest(), 2)).PrincipalName;
    }

    /// <summary>The error code that the client gets when it requests metadata for the topic "orders".</summary>
    public static async Task<ErrorCode> DescribeOrdersAsync(this TestClient client) => Assert.Single(
        (await client.CallAsync(new MetadataRequest { Topics = [new() { Name = "orders" }] }, 12)).Topics).ErrorCode;

    /// <summary>Sets one property of a topic or a broker.</summary>
    public static async Task<IncrementalAlterConfigsResponse.AlterConfigsResourceResponse> SetAsync(
        this TestClient client, ConfigResourceType type, string resource, string name, string value) =>
        (await client.CallAsync(ConfigRequests.Alter(type, resource, [(name, value)]), 1)).Responses[0];

    /// <summary>Grants a principal a permission with an ACL.</summary>
    public static async Task AllowAsync(
        this TestBroker broker, string principal, AclOperation operation, AclResourceType type, string name,
        AclPermission permission = AclPermission.Allow)
    {
        using TestClient client = await broker.ConnectAsync();
        CreateAclsResponse response = await client.CallAsync(
            AclRequests.Create([new(type, name, AclPatternType.Literal, principal, "*", operation, permission)]), 3);
        Assert.Equal(ErrorCode.None, Assert.Single(response.Results).ErrorCode);
    }

    /// <summary>Makes a SCRAM user, as kafka-configs does.</summary>
    public static async Task AddUserAsync(this TestBroker broker, ScramHash hash, string user, string password)
    {
        using TestClient client = await broker.ConnectAsync();
        var response = await client.CallAsync(
            new AlterUserScramCredentialsRequest { Upsertions = [ConfigRequests.Credential(user, password, hash, 4096)] }, 0);
        Assert.Equal(ErrorCode.None, Assert.Single(response.Results).ErrorCode);
    }
}
