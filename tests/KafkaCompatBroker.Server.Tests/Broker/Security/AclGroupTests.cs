using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Broker.Serving.Authentication;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>Where a connection's groups come from, and what they may be used for.</summary>
public sealed class AclGroupTests
{
    private const string Claim = $"listener.name.clients.oauthbearer.{AclGroupProperties.Claim}";

    [Theory]
    [InlineData("roles", """{"roles":["b","a","a",""]}""", "p/a p/b", null)]
    [InlineData("roles", """{"roles":"a,b"}""", "p/a,b", null)]
    [InlineData("realm_access.roles", """{"realm_access":{"roles":["a"]}}""", "p/a", null)]
    [InlineData("kubernetes.io.namespace", """{"kubernetes":{"io":{"namespace":"b"}},"kubernetes.io":{"namespace":"a"}}""", "p/a", null)]
    [InlineData("https://example.com/groups", """{"https://example.com/groups":["a"]}""", "p/a", null)]
    [InlineData("roles", """{"roles":["a",1,["b"],{"c":1}]}""", "p/a", "not texts")]
    [InlineData("roles.a", """{"roles":["a"]}""", "", "no claim roles.a")]
    [InlineData("groups", """{"_claim_names":{"groups":"src1"}}""", "", "too many groups")]
    public void The_claim_is_read_in_the_form_of_each_provider(string path, string claims, string groups, string? problem)
    {
        SaslIdentity user = Evaluate(new(path, "p/"), claims).Identity!;
        Assert.Equal(groups, string.Join(' ', user.Groups.Names));
        Assert.Contains(problem ?? "none", user.GroupsProblem ?? "none", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1_000, 36, null)]
    [InlineData(1_001, 4, "1001 groups")]
    [InlineData(1, 1_001, "a group of more than")]
    [InlineData(100, 500, "at most 65536")]
    public void A_token_is_limited_only_where_it_has_groups(int count, int length, string? cause)
    {
        string claims = Roles([.. Enumerable.Range(0, count).Select(index => $"{index}".PadLeft(length, 'g'))]);
        SaslStep step = Evaluate(new("roles", ""), claims);
        Assert.Equal(cause is null ? count : null, step.Identity?.Groups.Count);
        Assert.Contains(cause ?? "none", step.Cause ?? "none", StringComparison.Ordinal);
        Assert.Equal(0, Evaluate(null, claims).Identity?.Groups.Count);
    }

    [Fact]
    public async Task A_reauthentication_replaces_the_groups_and_a_list_counts_at_once()
    {
        await using TestBroker broker = await StartAsync((Claim, "roles"), ("acl.group.shop", "User:bob"));
        await broker.AllowAsync("Group:shop", AclOperation.Describe, AclResourceType.Topic, "orders");
        using TestClient admin = await broker.ConnectAsync();
        using TestClient ann = await ConnectAsync(broker, "shop");
        Assert.Equal(ErrorCode.None, await ann.DescribeOrdersAsync());

        await ann.AuthenticateAsync(Ann(Roles("other")));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await ann.DescribeOrdersAsync());
        await admin.SetAsync(ConfigResourceType.Broker, "", "acl.group.shop", "User:CN=a,O=b;User:ann");
        Assert.Equal(ErrorCode.None, await ann.DescribeOrdersAsync());
        await admin.SetAsync(ConfigResourceType.Broker, "", "acl.group.shop", "");
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await ann.DescribeOrdersAsync());

        foreach (string list in (string[])["ann", "Group:other", "User:*", "User:ann,User:bob", "User:a,Group:b", "User:a\nUser:b"])
        {
            Assert.NotEqual(ErrorCode.None, (await admin.SetAsync(ConfigResourceType.Broker, "", "acl.group.shop", list)).ErrorCode);
        }

        Assert.Contains(Claim, (await admin.SetAsync(ConfigResourceType.Broker, "", Claim, "sub")).ErrorMessage, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_group_may_be_super_user_and_exempt_from_a_rule_but_hands_no_connection_over()
    {
        await using TestBroker broker = await StartAsync(
            (Claim, "roles"), ("super.users", "Group:admins;User:ANONYMOUS"), ("policy.a.refuse", "delete"),
            ("policy.a.except", "Group:owners"));
        using TestClient admin = await ConnectAsync(broker, "admins");
        using TestClient owner = await ConnectAsync(broker, "admins", "owners");
        DeleteTopicsRequest deletion = new() { Topics = [new() { Name = "orders" }], TimeoutMs = 30_000 };

        Assert.Equal(ErrorCode.PolicyViolation, (await admin.CallAsync(deletion, 6)).Responses[0].ErrorCode);
        Assert.Equal(ErrorCode.None, (await owner.CallAsync(deletion, 6)).Responses[0].ErrorCode);
        await admin.SendAsync(ConnectionHandover.Of(Principal.Anonymous, IPAddress.Loopback), 0);
        Assert.True(await admin.IsClosedByBrokerAsync());
    }

    [Theory]
    [InlineData(Claim, "", ErrorCode.None)]
    [InlineData(Claim, "roles", ErrorCode.InvalidRequest)]
    [InlineData("acl.group.shop", "User:ann", ErrorCode.InvalidRequest)]
    public async Task A_denial_for_a_group_is_refused_once_groups_are_configured(string property, string value, ErrorCode expected)
    {
        await using TestBroker broker = await StartAsync((property, value));
        using TestClient admin = await broker.ConnectAsync();
        Acl denial = new(AclResourceType.Topic, "orders", AclPatternType.Literal, "Group:a", "*", AclOperation.Read, AclPermission.Deny);
        Assert.Equal(expected, (await admin.CallAsync(AclRequests.Create([denial]), 3)).Results[0].ErrorCode);
    }

    private static string Roles(params string[] names) => JsonSerializer.Serialize(new { roles = names });

    private static OAuthClient Ann(string claims)
    {
        JsonObject all = JsonNode.Parse(claims)!.AsObject();
        all["sub"] = "ann";
        all["exp"] = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeSeconds();
        return new(JwtToken.Compose(new() { ["alg"] = JwtToken.Unsigned }, all, static _ => []), []);
    }

    private static SaslStep Evaluate(GroupsClaim? groups, string claims) =>
        new OAuthExchange(new(null, [], 0, "sub") { Groups = groups }, static _ => null, static () => 0).Evaluate(Ann(claims).First());

    private static async Task<TestClient> ConnectAsync(TestBroker broker, params string[] roles)
    {
        TestClient client = await broker.ConnectAsync("CLIENTS");
        Assert.Equal(ErrorCode.None, (await client.AuthenticateAsync(Ann(Roles(roles)))).ErrorCode);
        return client;
    }

    private static async Task<TestBroker> StartAsync(params (string, string)[] properties)
    {
        const string Module = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;";
        TestBroker broker = await SecuredBroker.StartAsync(
            [("sasl.enabled.mechanisms", "OAUTHBEARER"), ("listener.name.clients.oauthbearer.sasl.jaas.config", Module), .. properties]);
        await broker.CreateTopicAsync("orders");
        return broker;
    }
}
