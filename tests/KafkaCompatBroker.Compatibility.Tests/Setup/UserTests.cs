using System.Net;
using System.Net.Http.Json;
using System.Runtime.Versioning;
using System.Text;
using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Setup.TestMachines;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

[SupportedOSPlatform("linux")]
[Trait("Group", "Slow")]
public sealed class UserTests : IAsyncLifetime
{
    private readonly TestMachines _machines = new();
    private readonly TaskCompletionSource _refusedProducer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ScratchDirectory Files => _machines.Files;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _machines.DisposeAsync();

    [BrokerExecutableFact]
    public async Task Applications_get_their_everyday_rights_and_no_more()
    {
        string registry = $"http://127.0.0.1:{Ports.Next()}";
        await StartAsync($"schema.registry.listeners={registry}");
        Assert.Contains("orders-key, orders-value.", await RunAsync("user add shop --produce orders,billing-eu"));
        using var shop = ProducerOf("shop");
        foreach (string topic in (string[])["orders", "billing-eu"]) Assert.Equal(ErrorCode.NoError, await SendAsync(shop, topic));

        string said = await RunAsync("user add billing --streams billing --consume orders");

        Assert.Contains("can delete the topics billing-* and their records (today: billing-eu)", said);
        Assert.Contains("User:billing can delete billing-eu, which User:shop uses", said);
        await RunAsync($"topics {As("billing")} --describe --topic orders");
        using IAdminClient billing = new AdminClientBuilder(PropertiesOf("billing")).Build();
        Assert.Equal(1, (await billing.DeleteRecordsAsync([new("billing-eu", 0, 1)]))[0].Offset.Value);
        await _machines.IsRefusedAsync(0, $"topics {As("billing")} --delete --topic orders", "TopicAuthorizationException");
        Assert.Equal(HttpStatusCode.OK, await PostAsync("shop", "orders-value/versions"));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("shop", "orders-eu-value/versions"));
        Assert.Equal(HttpStatusCode.OK, await PostAsync("billing", "orders-value"));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("billing", "orders-value/versions"));
        Assert.Equal(HttpStatusCode.OK, await PostAsync("billing", "billing-sums-changelog-value/versions"));

        Assert.Contains("User:billing can delete _schemas/billing-eu-value", said);
        Assert.DoesNotContain("Warning", await RunAsync("user add app --streams orders --consume orders"));
        Assert.Equal(HttpStatusCode.OK, await PostAsync("app", "orders-value"));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("app", "orders-value/versions"));

        File.Delete(Files["shop.properties"]);
        Assert.Contains("replace every schema", await RunAsync("user grant shop --produce *"));
        await Eventually.UntilPassesAsync(async () => Assert.Equal(HttpStatusCode.OK, await PostAsync("shop", "any-key/versions")));
        await _machines.IsRefusedAsync(0, "user grant shpo --monitor", "No user shpo");
        await _machines.IsRefusedAsync(0, "user grant shop --streams *", "whole application.id");

        async Task<HttpStatusCode> PostAsync(string user, string path)
        {
            string basic = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{PropertiesOf(user)["sasl.password"]}"));
            using HttpClient http = new() { DefaultRequestHeaders = { Authorization = new("Basic", basic) } };
            return (await http.PostAsJsonAsync($"{registry}/subjects/{path}", new { schema = "\"string\"" })).StatusCode;
        }
    }

    [BrokerExecutableFact]
    public async Task A_second_administrator_removes_a_user_whose_open_connection_ends()
    {
        await StartAsync("allow.everyone.if.no.acl.found=false", "super.users=User:node;User:admin;Group:ops", "acl.group.ops=User:bo");
        await _machines.IsRefusedAsync(0, "user remove bo --yes", "super user");
        await RunAsync("user add alice --admin");
        await RunAsync($"acls {As("alice")} --add --allow-principal User:* --operation All --topic news --topic wages");
        await RunAsync($"acls {As("alice")} --add --deny-principal User:shop --operation Write --topic wages");
        await RunAsync($"user add shop --produce orders {As("alice")}");
        using var shop = ProducerOf("shop");
        await _machines.IsRefusedAsync(0, $"user remove alice --yes {As("alice")}", "You are alice");
        await _machines.IsRefusedAsync(0, $"user remove admin --yes {As("alice")}", "super user");
        await _machines.IsRefusedAsync(0, "user remove * --yes", "reserved");
        await _machines.IsRefusedAsync(0, "user remove shop", "Nothing was changed");
        Assert.Equal(ErrorCode.NoError, await SendAsync(shop, "orders"));

        await RunAsync($"user remove shop --yes {As("alice")}");

        await Eventually.UntilPassesAsync(async () =>
            Assert.EndsWith("shop: no password\n  Deny on Topic wages: Write\n", await RunAsync("user list")));
        await _machines.IsRefusedAsync(0, $"whoami {As("shop")}", "SaslAuthenticationException");
        Task<ErrorCode> toAnybodysTopic = SendAsync(shop, "news");
        await _refusedProducer.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.False(toAnybodysTopic.IsCompleted);
    }

    [BrokerExecutableFact]
    public async Task The_manuals_rotation_of_a_password_fails_no_record()
    {
        string section = File.ReadAllText(Path.Combine(Folders.Repository, "docs/how-to/users.md")).Split("\n## ")
            .Single(text => text.StartsWith("Rotate a password without an outage", StringComparison.Ordinal));
        string[] steps = [.. section.Split("\nkafka-broker ").Skip(1).Select(text => text.Split('\n')[0])];
        await StartAsync();
        await RunAsync("user add shop --produce orders --consume orders --group shop");
        using var first = ProducerOf("shop");
        Assert.Equal(ErrorCode.NoError, await SendAsync(first, "orders"));

        await RunAsync(steps[0]);
        using var second = ProducerOf("shop-2");
        Assert.Equal((ErrorCode.NoError, ErrorCode.NoError), (await SendAsync(first, "orders"), await SendAsync(second, "orders")));
        Assert.Matches(" shop +127", await RunAsync(steps[1]));
        first.Dispose();
        string clients = await RunAsync(steps[1]);
        await RunAsync(steps[2]);

        Assert.Matches(" shop-2 +127", clients);
        Assert.DoesNotMatch(" shop +127", clients);
        Assert.Equal(ErrorCode.NoError, await SendAsync(second, "orders"));
        Assert.False(_refusedProducer.Task.IsCompleted);
        await _machines.IsRefusedAsync(0, $"whoami {As("shop")}", "SaslAuthenticationException");
    }

    [BrokerExecutableFact]
    public async Task Revoking_undoes_a_grant_and_keeps_what_other_rights_need()
    {
        await StartAsync();
        await RunAsync("user add shop --produce orders --streams billing");
        string before = await RunAsync("user list --json");
        Assert.Contains("""{"name":"shop","mechanisms":["SCRAM-SHA-512"],"superUser":false,"groups":[],"acls":[{""", before);
        await RunAsync("user grant shop --consume orders,bills --group shop --monitor");
        await Eventually.UntilPassesAsync(async () => Assert.Contains("bills", await RunAsync("user list")));

        await RunAsync("user revoke shop --consume orders,bills --group shop --monitor");

        await Eventually.UntilPassesAsync(async () => Assert.Equal(before, await RunAsync("user list --json")));
        await _machines.IsRefusedAsync(0, "user revoke shop --consume bills", "has no ACLs for just these permissions");
        await _machines.IsRefusedAsync(0, "user revoke shop --produce orders,bils", "Nothing was revoked for Topic bils,");
        await RunAsync("user add alice --admin");
        await _machines.IsRefusedAsync(0, $"user revoke alice --admin {As("alice")}", "Nothing was changed");
    }

    [BrokerExecutableFact]
    public async Task Where_topics_without_acls_are_open_no_command_closes_all_or_opens_one()
    {
        await StartAsync("allow.everyone.if.no.acl.found=true");
        await _machines.IsRefusedAsync(0, "user add alice --admin", "would lock out");
        await RunAsync("user add shop --produce orders --yes");
        using var shop = ProducerOf("shop");
        Assert.Equal(ErrorCode.NoError, await SendAsync(shop, "orders"));

        await RunAsync("user remove shop --yes");

        await Eventually.UntilPassesAsync(async () => Assert.Equal("admin: SCRAM-SHA-512, super user\n", await RunAsync("user list")));
        await RunAsync("user add other");
        using var other = ProducerOf("other");
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await SendAsync(other, "orders"));
    }

    [BrokerExecutableFact]
    public async Task Users_come_back_from_their_files_and_a_file_that_cannot_log_in_is_named()
    {
        await RunAsync("cluster init lost-host --dir lost");
        await StartAsync();
        await _machines.IsRefusedAsync(0, "user add admin --from lost/admin.properties", "another password");
        await _machines.IsRefusedAsync(0, "user add shop --from lost/admin.properties", "no password of shop");
        Assert.Contains("need the new files", await RunAsync("user add admin --from lost/admin.properties --new-password"));
        Assert.Equal(PropertiesOf("lost/admin")["sasl.password"], PropertiesOf("kafka-cluster/admin")["sasl.password"]);

        Files.Write("both.pem", _machines.Read("lost/ca.pem") + _machines.Read("kafka-cluster/ca.pem"));
        Files.Write("old.conf", """
            bootstrap.servers=lost-host:9092
            security.protocol=sasl_ssl
            sasl.mechanisms=SCRAM-SHA-512
            sasl.username=shop
            sasl.password=a\b "c",ü=;
            ssl.ca.location=both.pem
            """);
        Assert.Contains("need only bootstrap.servers=127.0.0.1:", await RunAsync("user add shop --from old.conf --produce orders"));
        Files.Write("plain.conf", _machines.Read("old.conf").Replace("sasl_ssl", "sasl_plaintext", StringComparison.Ordinal));
        Assert.Contains("but the listener needs SASL_SSL", await RunAsync("user add shop --from plain.conf"));

        Files.Write("shop.ca.pem", _machines.Read("lost/ca.pem"));
        await _machines.IsRefusedAsync(0, "user add shop", "shop.librdkafka.properties cannot authenticate");
        Assert.Contains("need no change", await RunAsync("user add shop --from shop.properties"));
        Assert.Equal("a\\b \"c\",ü=;", PropertiesOf("shop")["sasl.password"]);
        using var shop = ProducerOf("shop");
        Assert.Equal(ErrorCode.NoError, await SendAsync(shop, "orders"));
    }

    private static async Task<ErrorCode> SendAsync(IProducer<Null, string> producer, string topic)
    {
        try
        {
            await producer.ProduceAsync(topic, new() { Value = "one" });
            return ErrorCode.NoError;
        }
        catch (ProduceException<Null, string> refusal)
        {
            return refusal.Error.Code;
        }
    }

    [BrokerExecutableFact]
    public async Task On_a_node_Kafkas_tools_have_its_identity_unless_the_user_gives_properties()
    {
        await StartAsync();

        await _machines.SucceedsAsync(1, "topics --create --topic orders");
        await _machines.SucceedsAsync(1, "console-producer --topic orders", "first\n");
        await _machines.IsRefusedAsync(1, "topics --delete --topic orders", "as this machine's node 1", input: "y\n");
        await _machines.IsRefusedAsync(
            1, "produce orders --reader-property bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT",
            "cannot use this node's identity");

        // The invalid value ends the tool before it connects to this machine's port 9092.
        await _machines.IsRefusedAsync(
            1, "console-producer --topic orders --command-property request.timeout.ms=x", "without this node's identity");
        Assert.Equal("first\n", await RunAsync("console-consumer --topic orders --from-beginning --max-messages 1"));
    }

    private async Task StartAsync(params string[] properties)
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await File.AppendAllLinesAsync(Files[$"{Folder(1)}/server.properties"], properties);
        await _machines.SucceedsAsync(1, $"nodes install {Folder(1)}");
    }

    private Task<string> RunAsync(string command) => _machines.SucceedsAsync(0, command);

    private string As(string user) => $"--bootstrap-server 127.0.0.1:{_machines.PortFor(9092)} --command-config {user}.properties";

    private IProducer<Null, string> ProducerOf(string user) => new ProducerBuilder<Null, string>(PropertiesOf(user))
        .SetErrorHandler((_, error) =>
        {
            if (error.Code == ErrorCode.Local_Authentication) _refusedProducer.TrySetResult();
        }).Build();

    private Dictionary<string, string> PropertiesOf(string user) => File.ReadLines(Files[$"{user}.librdkafka.properties"])
        .Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2).ToDictionary(pair => pair[0], pair => pair[1]);
}
