using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using static KafkaCompatBroker.Registry.Tests.RegistryCaller;

namespace KafkaCompatBroker.Registry.Tests;

public sealed class SubjectRightsTests
{
    private const string Denied = "403 40301";

    [Fact]
    public async Task A_user_with_rights_on_one_subject_reaches_no_other_by_a_list_an_id_an_alias_or_a_reference()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Listener);
        using RegistryCaller root = new(broker), ann = new(broker);
        await root.As("root").RegisterAsync("secret", AvroRecord("Secret", "a"));
        await root.RegisterAsync("secret-too", "\"int\"");
        await broker.AllowAsync("User:ann", AclOperation.All, AclResourceType.Topic, "_schemas/own");
        await Eventually.UntilAsync(async () => await ann.As("ann").CallAsync("GET /subjects") == "[]");
        Assert.Equal(2, await ann.RegisterAsync("own", "\"int\""));

        await ann.ExpectAsync("""["own"]""", "GET /subjects");
        await ann.ExpectAsync("""["own"]""", "GET /schemas/ids/2/subjects");
        Assert.Single((await ann.ReadAsync("GET /schemas")).AsArray());
        await ann.ReadAsync("GET /config");
        await ann.ExpectAsync(Denied, "GET /schemas/ids/1");
        await ann.ExpectAsync(Denied, "GET /subjects/secret/versions/1");
        await ann.ExpectAsync(Denied, "GET /contexts/.other/subjects/own/versions");
        await ann.ExpectAsync(Denied, "PUT /config", new { compatibility = "NONE" });
        await ann.ExpectAsync(Denied, "PUT /mode/:.__GLOBAL:", new { mode = "READONLY" });
        var referring = new { schema = "\"Secret\"", references = new[] { new { name = "Secret", subject = "secret", version = 1 } } };
        await ann.ExpectAsync(Denied, "POST /subjects/own/versions", referring);
        await ann.ReadAsync("PUT /config/own", new { alias = "secret" });
        await ann.ExpectAsync(Denied, "DELETE /subjects/own");
    }

    [Fact]
    public async Task Rights_on_one_subject_neither_choose_an_id_nor_show_the_names_and_texts_of_others()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Listener);
        using RegistryCaller root = new(broker), ann = new(broker);
        await root.As("root").RegisterAsync("secret", AvroRecord("Secret", "salary"));
        await root.ReadAsync("POST /subjects/own/versions", Referring("Own", "Secret", "secret"));
        await root.ReadAsync("POST /subjects/:.hidden:plan/versions", Referring("Plan", "Own", ":.:own"));
        await broker.AllowAsync("User:ann", AclOperation.All, AclResourceType.Topic, "_schemas/own");
        await Eventually.UntilAsync(async () => await ann.As("ann").CallAsync("GET /subjects") == """["own"]""");

        await ann.ExpectAsync("""["."]""", "GET /contexts");
        await root.ExpectAsync("""[".",".hidden"]""", "GET /contexts");
        await ann.ExpectAsync("[]", "GET /subjects/own/versions/1/referencedby");
        Assert.Matches("42206.*first: versions of subjects that you may not read", (await ann.SendAsync("DELETE /subjects/own")).Body);
        await ann.ExpectAsync(Denied, "GET /subjects/own/versions/1?format=resolved");
        await ann.ExpectAsync(Denied, "GET /schemas/ids/2/schema?format=resolved");
        await ann.ExpectAsync(Denied, "POST /compatibility/subjects/own/versions", Referring("Other", "Own", "own"));

        await ann.ExpectAsync(Denied, "PUT /mode/own?force=true", new { mode = "import" });
        await root.ReadAsync("PUT /mode/own?force=true", new { mode = "IMPORT" });
        await ann.ExpectAsync(Denied, "POST /subjects/own/versions", new { schema = "\"int\"", id = int.MaxValue });
        await root.ExpectAsync("""{"id":9}""", "POST /subjects/own/versions", new { schema = "\"int\"", id = 9 });
    }

    [Fact]
    public async Task A_name_that_looks_like_a_context_stands_for_no_other_subject()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        await registry.RegisterAsync("secret", AvroRecord("Secret", "salary"));
        await registry.RegisterAsync(":.::.:secret", AvroRecord("Secret", "own"));
        await registry.ReadAsync("POST /subjects/a/versions", Referring("A", "Secret", ":.::.:secret"));
        await registry.ReadAsync("POST /subjects/:.other:b/versions", Referring("B", "A", ":.:a"));

        string resolved = await registry.CallAsync("GET /subjects/:.other:b/versions/1/schema?format=resolved");
        Assert.Contains(AvroRecord("Secret", "own"), resolved, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_denial_wins_and_a_subject_without_acls_does_not_open_a_protected_topic()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Listener, ("allow.everyone.if.no.acl.found", "true"));
        Assert.True(Allows("bob", "a"));
        await AddAsync("_schemas/a", AclPermission.Allow);
        Assert.Equal((true, false, true), (Allows("ann", "a"), Allows("bob", "a"), Allows("bob", "b")));
        await AddAsync("_schemas", AclPermission.Allow);
        await AddAsync("_schemas/c", AclPermission.Deny);
        Assert.Equal((true, false, false), (Allows("ann", "b"), Allows("ann", "c"), Allows("bob", "b")));
        await AddAsync("_schemas", AclPermission.Deny);
        Assert.False(Allows("ann", "a"));

        async Task AddAsync(string resource, AclPermission permission)
        {
            int count = Image().Acls.Count;
            await broker.AllowAsync("User:ann", AclOperation.Write, AclResourceType.Topic, resource, permission);
            await Eventually.UntilAsync(() => Image().Acls.Count > count);
        }

        MetadataImage Image() => broker.Server.Metadata.Image;

        bool Allows(string user, string subject) =>
            new SubjectRights(
                new(new HashSet<string>(), true), Image(), "_schemas", new("User", user), ClientAddress.Of(IPAddress.Loopback))
                .Allows(AclOperation.Write, subject);
    }

    [Fact]
    public async Task Changes_refusals_and_failed_logins_are_audited_and_counted()
    {
        await using TestBroker broker =
            await SecuredBroker.StartAsync(Listener, ("http.listener", "127.0.0.1:0"), ("audit.log.file", "{directory}/audit.log"));
        using RegistryCaller registry = new(broker);
        await registry.As("root").RegisterAsync("s", "\"int\"");
        await registry.RegisterAsync("s", "\"int\"");
        await registry.ReadAsync("PUT /config", new { compatibility = "NONE" });
        await registry.ReadAsync("DELETE /subjects/s");
        await registry.As("ann").ExpectAsync(Denied, "DELETE /subjects/s/versions/1");
        await registry.As("bob", "wrong").ExpectAsync("401 401", "GET /subjects");

        string metrics = await registry.Http.GetStringAsync($"http://{broker.Server.HttpEndpoint}/metrics");
        Assert.Matches(@"kafka_schema_registry_changes_total(\{.*\})? 3", metrics);
        Assert.Matches(@"kafka_schema_registry_responses_total\{.*status=""401"".*\} 1", metrics);
        await broker.Server.StopAsync();
        IEnumerable<string> lines =
            from line in File.ReadLines(Path.Combine(broker.Directory, "audit.log")).Select(static text => JsonNode.Parse(text)!)
            where $"{line["listener"]}" == "SCHEMAREGISTRY" && $"{line["event"]} {line["outcome"]}" != "login success"
            select $"{line["principal"] ?? line["details"]!["claimed"]} {line["address"]} {line["action"]} {line["outcome"]}";
        Assert.Equal(
            [
                "User:root 127.0.0.1 register-schema success", "User:root 127.0.0.1 alter-schema-config success",
                "User:root 127.0.0.1 delete-subject success", "User:ann 127.0.0.1 delete-schema denied",
                "User:bob 127.0.0.1 authenticate failure",
            ],
            lines);
    }

    private static object Referring(string name, string type, string subject) => new
    {
        schema = $$"""{"type":"record","name":"{{name}}","fields":[{"name":"a","type":"{{type}}"}]}""",
        references = new[] { new { name = type, subject, version = 1 } },
    };
}
