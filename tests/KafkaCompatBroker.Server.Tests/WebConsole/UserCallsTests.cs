using System.Text.Json;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>The console treats users as kafka-broker user does, and saves no ACL or quota that would match nobody.</summary>
public sealed class UserCallsTests : IAsyncLifetime
{
    private const string Sha256 = "SCRAM-SHA-256";
    private const string Sha512 = "SCRAM-SHA-512";

    private TestBroker _broker = null!;
    private Browser _root = null!;

    private MetadataImage Image => _broker.Server.Metadata.Image;

    public async Task InitializeAsync() => await StartAsync(("acl.group.it", "User:carl"), ("allow.everyone.if.no.acl.found", "true"));

    public async Task DisposeAsync()
    {
        _root.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task A_password_is_replaced_for_all_mechanisms_and_never_by_adding_a_user()
    {
        await _broker.AddUserAsync(ScramHash.Sha256, "shop", "old");
        await _broker.AddUserAsync(ScramHash.Sha512, "shop", "old");
        await RefusedAsync("users/set", new { user = "shop", password = "new", mechanism = Sha512, isNew = true }, "exists");
        await RefusedAsync("users/set", new { user = "carl", password = "new", mechanism = Sha512 }, "acl.group.it");
        await RefusedAsync("users/set", new { user = "shopS3cret", password = "new" }, "mechanism");

        await _root.CallAsync("users/set", new { user = "shop", password = "new", mechanism = Sha512 });

        foreach (ScramHash hash in (ScramHash[])[ScramHash.Sha256, ScramHash.Sha512])
        {
            await UntilAsync(async () => await _broker.PrincipalOfAsync(new ScramClient(hash, "shop", "new", "n")) is not null);
            Assert.Null(await _broker.PrincipalOfAsync(new ScramClient(hash, "shop", "old", "n")));
        }
    }

    [Theory]
    [InlineData("*")]
    [InlineData("ANONYMOUS")]
    [InlineData("node")]
    public async Task A_name_whose_ACLs_concern_others_is_neither_added_nor_removed(string user)
    {
        await RefusedAsync("users/set", new { user, password = "new", mechanism = Sha512 }, "reserved");
        await _broker.AddUserAsync(ScramHash.Sha512, user, "secret");
        await RefusedAsync("users/delete", new { user }, "reserved");
    }

    [Theory]
    [InlineData("User:bob")]
    [InlineData("a;User:boss")]
    public async Task A_name_that_the_user_command_refuses_is_not_added_but_keeps_working(string user)
    {
        await RefusedAsync("users/set", new { user, password = "new", mechanism = Sha512 }, "use letters, digits");
        await _broker.AddUserAsync(ScramHash.Sha512, user, "secret");
        await _root.CallAsync("users/set", new { user, password = "new" });
    }

    [Fact]
    public async Task A_removed_user_leaves_nothing_to_the_next_one_and_opens_nothing()
    {
        await _broker.AddUserAsync(ScramHash.Sha256, "carl", "secret");
        await _broker.AddUserAsync(ScramHash.Sha512, "carl", "secret");
        await _broker.AllowAsync("User:carl", AclOperation.Write, AclResourceType.Topic, "orders");
        using TestClient admin = await _broker.ConnectAsync();
        await admin.SetAsync(ConfigResourceType.Broker, "", "acl.group.hr", "User:carl;User:dora");
        await UntilAsync(() => Image.ConfigsOf(ConfigResource.AllBrokers).ContainsKey("acl.group.hr"));

        await _root.CallAsync("users/delete", new { user = "carl", mechanism = Sha256 });
        await UntilAsync(() => Image.ScramCredentials.Count == 1);
        Assert.Equal("User:carl", Assert.Single(Image.Acls.Values).Principal);

        Assert.Equal("acl.group.it", $"{(await _root.CallAsync("users/delete", new { user = "carl" }))["lists"]![0]}");
        await UntilAsync(() => Image.ScramCredentials.IsEmpty);
        Assert.Equal(AclPlaceholders.Principal, Assert.Single(Image.Acls.Values).Principal);
        Assert.Equal("User:dora", Image.ConfigsOf(ConfigResource.AllBrokers)["acl.group.hr"]);
    }

    [Fact]
    public async Task Neither_the_caller_nor_a_super_user_is_removed()
    {
        await _broker.AddUserAsync(ScramHash.Sha512, "root", "secret");
        await RefusedAsync("users/delete", new { user = "root", mechanism = Sha512 }, "last administrator");

        // Without ACLs, everybody may do everything here.
        Assert.Equal(200, await _root.LogInAsync("ann"));
        await RefusedAsync("users/delete", new { user = "root", mechanism = Sha512 }, "super user");
    }

    [Fact]
    public async Task The_nodes_user_and_a_mechanism_that_no_listener_has_are_refused()
    {
        await DisposeAsync();
        await StartAsync(
            ("inter.broker.listener.name", "CLIENTS"), ("sasl.enabled.mechanisms", $"PLAIN,{Sha512}"),
            ("sasl.mechanism.inter.broker.protocol", Sha512),
            ("listener.name.clients.scram-sha-512.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=peer password=secret;"));
        await _broker.AddUserAsync(ScramHash.Sha512, "peer", "secret");

        await RefusedAsync("users/set", new { user = "peer", password = "new", mechanism = Sha512 }, "could not replicate");
        await RefusedAsync("users/delete", new { user = "peer", mechanism = Sha512 }, "could not replicate");
        await RefusedAsync("users/set", new { user = "shop", password = "new", mechanism = Sha256 }, "No listener");
    }

    [Fact]
    public async Task An_acl_or_a_quota_that_would_match_nobody_is_refused_with_the_right_spelling()
    {
        await RefusedAsync("acls/create", Acl("user:gus", "*"), "Write User:gus.");
        await RefusedAsync("acls/create", Acl("Group: staff", "*"), "Write Group:staff.");
        await RefusedAsync("acls/create", Acl("User:gus", "app.example"), "Write an IP address");
        await RefusedAsync("acls/create", Acl("User:gus", "localhost"), "Write an IP address");
        foreach (string host in (string[])["*", "192.0.2.1", "192.0.2.0/24"])
        {
            await _root.CallAsync("acls/create", Acl("User:CN=a, O=b", host));
        }

        object[] entity = [new { type = "user", name = "User:bob" }];
        await RefusedAsync("quotas/set", new { entity, key = "producer_byte_rate", value = 1024 }, "Write bob.");
        await _root.CallAsync("quotas/set", new { entity, key = "producer_byte_rate" });

        static object Acl(string principal, string host) => new
        {
            principal,
            host,
            permission = "Allow",
            operation = "Read",
            type = "Topic",
            name = "orders",
            pattern = "Literal",
            confirm = true,
        };
    }

    private async Task StartAsync(params (string, string)[] properties)
    {
        _broker = await SecuredBroker.StartAsync([Browser.Endpoint, .. properties]);
        _root = new(_broker);
        Assert.Equal(200, await _root.LogInAsync("root"));
    }

    private async Task RefusedAsync(string call, object arguments, string cause)
    {
        (int status, string body) = await _root.PostAsync(call, JsonSerializer.Serialize(arguments));
        Assert.Equal(400, status);
        Assert.Contains(cause, body, StringComparison.Ordinal);
    }
}
