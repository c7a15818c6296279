using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests.Applying;

public sealed class TeamTests : IAsyncLifetime
{
    private const string Shop = "owns: { topics: ['shop.*'], users: [shop] }\n";

    private readonly ScratchDirectory _files = new();
    private readonly string _registry = $"http://127.0.0.1:{Ports.Next()}";
    private CopiedCluster _cluster = null!;

    private MetadataImage Image => _cluster.Node.Server.Metadata.Image;

    public async Task InitializeAsync() => _cluster = new(await SecuredBroker.StartAsync(
        ("schema.registry.listeners", _registry), ("acl.group.ops", "User:ann"), ("policy.kept.topics", "kept"),
        ("policy.kept.refuse", "delete"), ("policy.prod.topics", "prod.*"),
        ("policy.prod.require", "partitions<=4; retention.ms<=86400000"),
        ("policy.big.topics", "big.*"), ("policy.big.require", "partitions<=2"), ("policy.big.except", "User:root")));

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task A_teams_file_is_complete_for_what_it_owns_and_leaves_the_rest()
    {
        await RunAsync("users: { billing: { produce: ['billing.*', shop.old] }, all: { produce: 's*' } }");
        await _cluster.RunAsync("acls --add --deny-principal User:x --operation Read --topic shop.orders");
        await _cluster.Node.CreateTopicAsync("shop.trial");
        string file = Shop + "topics: { shop.orders: }\nusers: { billing: { consume: shop.orders } }";

        Assert.Contains("Write  (! revokes access)", (await ApplyAsync(file)).Output);
        CommandResult result = await RunAsync(file, "--yes");

        Assert.Equal(["billing.", "s", "shop.orders"], TopicsWithGrants());
        Assert.Contains("owns the topic shop.trial, and does not list it", result.Output);
        Assert.Contains("Drift: No file lists this for User:x: Deny on Topic shop.orders: Read", result.Lines);
        Assert.Equal((0, 2), ((await ApplyAsync(file, "--dry-run")).ExitCode, (await ApplyAsync(file, "--fail-on-drift")).ExitCode));
        await RunAsync(Shop + "users: { x: { acls: [{ deny: Read, topic: shop.orders, deleted: true }] } }", "--yes");
        Assert.DoesNotContain(Image.Acls.Values.Select(Acl.Of), static acl => acl.Permission == AclPermission.Deny);
    }

    [Fact]
    public async Task The_grants_of_several_files_add_up_but_a_topic_has_one_file()
    {
        string first = _files.Write("a.yaml", "{ topics: { a: }, users: { u: { produce: a } } }");
        _files.Write("b.yml", "users: { u: { produce: b } }");

        Assert.Contains("The topic b gets an ACL, but is neither", (await _cluster.RunAsync($"apply {_files.Path}")).Output);

        Assert.Equal(["a", "b"], TopicsWithGrants());
        CommandResult twice = await ToolRun.ToEndAsync(_cluster.Line($"apply {first} -"), input: "topics: { a: }");
        Assert.Contains($"-: line 1: a is also in {first}, line 1.", twice.Errors);
    }

    [Fact]
    public async Task Without_ownership_a_reader_that_no_file_names_is_drift()
    {
        await RunAsync("{ users: { gone: { produce: 't*' }, boss: { admin: true } }, principals: { 'User:*': { produce: t } } }");

        JsonNode plan = JsonNode.Parse((await ApplyAsync("topics: { t: }", "--dry-run --json")).Output)!;

        Assert.Equal(["User:*", "User:gone"], plan["drift"]!.AsArray().Select(static text => $"{text}".Split(' ')[5].TrimEnd(':')));
        Assert.Equal("add t", $"{plan["changes"]![0]!["action"]} {plan["changes"]![0]!["name"]}");
    }

    [Fact]
    public async Task A_revocation_says_who_keeps_the_right_in_another_way()
    {
        const string Ops = "principals: { 'Group:ops': { produce: t } }\n";
        await RunAsync(Ops + "users: { ann: { produce: t }, root: { produce: t } }");

        string said = (await RunAsync(Ops + "users: { ann:, root: }", "--yes")).Output;

        Assert.Contains("ann keeps some of its revoked permissions through Group:ops", said);
        Assert.Contains("root is a super user", said);
    }

    [Fact]
    public async Task Only_what_is_spelled_out_is_deleted()
    {
        await RunAsync("{ topics: { a:, b:, kept: }, users: { old: { produce: a } } }");
        await _cluster.Node.AddUserAsync(ScramHash.Sha256, "old", "secret");
        await UntilAsync(() => !Image.ScramCredentials.IsEmpty);
        const string File = "{ topics: { a: { deleted: true } }, users: { old: { deleted: true } } }";

        Assert.Equal(1, (await ApplyAsync(File)).ExitCode);
        Assert.NotNull(Image.Topic("a"));
        await RunAsync(File, "--yes");

        Assert.Equal((null, true, true), (Image.Topic("a"), Image.Acls.IsEmpty, Image.ScramCredentials.IsEmpty));
        Assert.Equal(["No differences."], (await RunAsync(File)).Lines);
        Assert.Contains("refuses the deletion of kept", (await ApplyAsync("topics: { kept: { deleted: true } }", "--yes")).Errors);
        Assert.All(["b", "kept"], name => Assert.NotNull(Image.Topic(name)));
    }

    [Fact]
    public async Task A_plan_never_takes_a_denial_for_an_absent_or_a_valid_topic()
    {
        await RunAsync("{ topics: { shop.a: }, users: { ann: { monitor: true }, bob: { plan: true } } }");
        const string File = "topics: { shop.a: { properties: { retention.ms: 1 } }, big.b: { partitions: 5 } }";

        CommandResult planned = await AsAsync("bob", $"{_files.Write("f.yaml", File)} --dry-run");

        Assert.Equal(2, planned.ExitCode);
        Assert.Contains("(! can delete records)", planned.Output);
        Assert.Contains("Not validated: ", planned.Output);
        Assert.Equal(0, (await AsAsync("bob", "--export")).ExitCode);
        Assert.Equal(1, (await AsAsync("bob", $"{_files["f.yaml"]} --yes")).ExitCode);
        Assert.Contains(
            "lacks the permission DESCRIBE on the topic shop.a", (await AsAsync("ann", $"{_files["f.yaml"]} --dry-run")).Errors);
        Assert.Contains("DESCRIBE on shop.*", (await AsAsync("ann", $"{_files.Write("f.yaml", Shop)} --dry-run")).Errors);
    }

    [Theory]
    [InlineData("prod.b: { partitions: 4, properties: { retention.ms: 5 } }", 2, null)]
    [InlineData("prod.a: { partitions: 4, properties: { retention.ms: 6 } }", 2, null)]
    [InlineData("big.a: { partitions: 2 }", 2, null)]
    [InlineData("big.a: { partitions: 3 }", 2, "Not validated: .*only a user whom this rule exempts.*Rule 'big'")]
    [InlineData("prod.b: { partitions: 5, properties: { retention.ms: 5 } }", 1, "Rule 'prod' requires partitions<=4")]
    [InlineData("prod.b:", 1, "would have retention.ms=604800000")]
    [InlineData("prod.a: { partitions: 5, properties: { retention.ms: 5 } }", 1, "Rule 'prod' requires partitions<=4")]
    [InlineData("prod.a:", 1, "would have retention.ms=604800000")]
    [InlineData("kept: { deleted: true }", 1, "Rule 'kept' forbids deleting")]
    [InlineData("b: { replication-factor: 2 }", 1, "only 1 broker")]
    [InlineData("b: { partitions: 10001 }", 1, "At most 10000")]
    [InlineData("b: { properties: { remote.storage.enable: true } }", 1, "Tiered Storage")]
    [InlineData("prod_a: { properties: { retention.ms: 5 } }", 1, "only in periods and underscores")]
    public async Task The_plan_of_a_user_who_can_change_nothing_fails_if_the_merge_would(string topic, int exitCode, string? said)
    {
        await RunAsync("{ topics: { kept:, prod.a: { properties: { retention.ms: 5 } } }, users: { bob: { plan: true } } }");
        string file = $"topics:\n  {topic}";

        CommandResult planned = await AsAsync("bob", $"{_files.Write("f.yaml", file)} --dry-run");

        Assert.True(planned.ExitCode == exitCode, $"{planned}");
        if (said is null) Assert.DoesNotContain("Not validated", planned.Output);
        else Assert.Matches(said, planned.Output + planned.Errors);
        Assert.Equal(exitCode == 1 ? 1 : 0, (await AsAsync("root", $"{_files["f.yaml"]} --yes")).ExitCode);
    }

    [Fact]
    public async Task What_a_user_may_not_read_is_neither_validated_nor_free_of_drift()
    {
        await RunAsync("users: { ann: { acls: [{ allow: [Describe, DescribeConfigs], topic: 'prod.*' }] } }");
        Directory.CreateDirectory(_files["all"]);
        _files.Write("all/kafka-owners.yaml", "platform: [f.yaml]");
        _files.Write("all/f.yaml", "topics: { prod.b: { partitions: 5 } }");

        CommandResult planned = await AsAsync("ann", $"{_files["all"]} --dry-run");

        Assert.Contains("the plan cannot read its rules", planned.Output);
        Assert.Equal(3, planned.Lines.Count(static line => line.StartsWith("Drift: There may be more, because the user may not")));
    }

    [Theory]
    [InlineData("ann", 2)]
    [InlineData("bob", 0)]
    public async Task A_denial_that_hides_topics_from_the_checking_user_is_drift(string denied, int exitCode)
    {
        Directory.CreateDirectory(_files["all"]);
        _files.Write("all/kafka-owners.yaml", "platform: [f.yaml, g.yaml]");
        _files.Write("all/f.yaml", "users: { ann: { plan: true } }");
        _files.Write("all/g.yaml", $"users: {{ {denied}: {{ acls: [{{ deny: Describe, topic: 'hr.*' }}] }} }}");
        Assert.Equal(0, (await AsAsync("root", $"{_files["all"]} --yes")).ExitCode);

        await UntilAsync(async () => (await AsAsync("ann", $"{_files["all"]} --dry-run --fail-on-drift")) is var checkedByAnn
            && checkedByAnn.ExitCode == exitCode && checkedByAnn.Output.Contains("may not describe all topics") == (exitCode == 2));
    }

    [Theory]
    [InlineData("{ allow: Read, topic: t }", false)]
    [InlineData("{ allow: Write, topic: 't*' }", false)]
    [InlineData("{ allow: Create, topic: t }", true)]
    [InlineData("{ allow: Read, topic: other }", true)]
    [InlineData("{ allow: Read, topic: t, host: 10.0.0.7 }", true)]
    public async Task Removing_Describe_needs_consent_unless_another_acl_implies_it(string kept, bool isMarked)
    {
        await RunAsync($"users: {{ u: {{ acls: [{kept}, {{ allow: Describe, topic: t }}] }} }}");

        string line = (await ApplyAsync($"users: {{ u: {{ acls: [{kept}] }} }}", "--dry-run")).Lines[0];

        Assert.Equal($"- user u: Allow on Topic t: Describe{(isMarked ? "  (! revokes access)" : "")}", line);
    }

    [Fact]
    public async Task A_lower_compatibility_level_needs_consent_and_the_body_of_a_request_is_no_schema()
    {
        _files.Write("a.avsc", "\"int\"");
        await RunAsync("schemas: { a: { file: a.avsc }, b: { file: a.avsc, compatibility: FULL_TRANSITIVE } }");
        await RunAsync("schemas: { c: { file: a.avsc, compatibility: NONE } }");
        (string Subject, string Level, bool IsLower)[] changes =
        [
            ("a", "NONE", true), ("a", "FORWARD", true), ("a", "BACKWARD", false), ("a", "FULL", false), ("b", "FULL", true),
            ("b", "BACKWARD_TRANSITIVE", true), ("c", "FORWARD", false),
        ];

        foreach ((string subject, string level, bool isLower) in changes)
        {
            CommandResult plan = await ApplyAsync($"schemas: {{ {subject}: {{ file: a.avsc, compatibility: {level} }} }}", "--dry-run");
            Assert.True(plan.ExitCode == 2 && plan.Output.Contains("(! allows incompatible versions)") == isLower, $"{plan}");
        }

        _files.Write("body.json", """{"schema": "{}"}""");
        Assert.Contains("body.json is not a schema, but the body", (await ApplyAsync("schemas: { d: { file: body.json } }")).Errors);
    }

    [Fact]
    public async Task An_export_fails_for_a_user_from_whom_topics_may_be_hidden()
    {
        await RunAsync("topics: { shop.a: }\nusers: { ann: { acls: [{ allow: [Describe, DescribeConfigs], cluster: kafka-cluster }] } }");

        CommandResult exported = await AsAsync("ann", "--export");

        Assert.Equal((1, false), (exported.ExitCode, exported.Output.Contains("shop.a")));
        Assert.Contains("the topics that the user may not describe", exported.Errors);
    }

    [Fact]
    public async Task Schemas_are_checked_before_anything_changes_also_against_a_changed_reference()
    {
        const string File = "schemas:\n  t-value: { file: order.avsc, references: { Money: money } }\n"
            + "  money: { file: money.avsc, compatibility: NONE }\n";
        _files.Write("order.avsc", Record("Order", "{'name':'sum','type':'Money'}"));
        _files.Write("money.avsc", Record("Money", "{'name':'cents','type':'int'}"));
        await RunAsync(File);
        Assert.Equal(["No differences."], (await RunAsync(File)).Lines);

        _files.Write("money.avsc", Record("Money", "{'name':'euros','type':'int'}"));
        CommandResult refused = await ApplyAsync(File + "topics: { t: }");
        _files.Write("money.avsc", Record("Money", "{'name':'cents','type':'long'}"));
        CommandResult widened = await RunAsync(File);

        Assert.Matches("line 2: t-value: The file is incompatible.*euros", refused.Errors);
        Assert.Null(Image.Topic("t"));
        Assert.Equal(["+ subject money: a version after 1", "+ subject t-value: a version after 1"], widened.Lines.Take(2));
        Assert.Equal(["No differences."], (await RunAsync(File)).Lines);
        _files.Write("order.avsc", Record("Order", "{'name':'total','type':'Money'}"));
        Assert.Matches("t-value: The file is incompatible.*total", (await ApplyAsync(File)).Errors);

        static string Record(string name, string field) => $"{{'type':'record','name':'{name}','fields':[{field}]}}".Replace('\'', '"');
    }

    [Theory]
    [InlineData("/config/shop.a", """{"alias":"billing"}""", "It is an alias")]
    [InlineData("/mode/shop.a", """{"mode":"READONLY"}""", "Its mode is READONLY")]
    public async Task A_plan_refuses_a_subject_that_is_an_alias_or_read_only(string path, string body, string error)
    {
        using HttpRegistryTransport registry = new(_registry, HttpRegistryTransport.Basic("root:secret"), null, TimeSpan.FromSeconds(60));
        Assert.Equal(200, (await registry.SendAsync("PUT", path, Encoding.UTF8.GetBytes(body), default)).Status);
        _files.Write("a.avsc", "\"int\"");

        Assert.Contains(error, (await ApplyAsync(Shop + "schemas: { shop.a: { file: a.avsc } }", "--dry-run")).Errors);
    }

    [Theory]
    [InlineData("User:*", "All", 1)]
    [InlineData("User:bob", "DescribeConfigs", 1)]
    [InlineData("User:*", "Write", 2)]
    [InlineData("User:ann", "All", 2)]
    public async Task A_team_cannot_deny_what_apply_needs(string principal, string operation, int exitCode)
    {
        await RunAsync("users: { bob: { plan: true } }");
        string file = _files.Write(
            "f.yaml", Shop + $"principals: {{ '{principal}': {{ acls: [{{ deny: {operation}, topic: shop.a }}] }} }}");

        Assert.Equal(exitCode, (await AsAsync("bob", $"{file} --dry-run")).ExitCode);
    }

    private string[] TopicsWithGrants() =>
    [
        .. (from acl in Image.Acls.Values.Select(Acl.Of)
            where acl.Permission == AclPermission.Allow && !acl.ResourceName.Contains('/')
            select acl.ResourceName).Distinct().Order(StringComparer.Ordinal),
    ];

    private Task<CommandResult> AsAsync(string user, string words) => ToolRun.ToEndAsync(
        $"apply {words} --bootstrap-server {_cluster.Node.Server.Endpoints["CLIENTS"]} --command-config " + _files.Write("client", $"""
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="{user}" password="secret";
            """));

    private string Line(string file, string options) =>
        $"apply {_files.Write("cluster.yaml", file)} --registry {_registry.Replace("//", "//root:secret@")} {options}".TrimEnd();

    private Task<CommandResult> ApplyAsync(string file, string options = "") => ToolRun.ToEndAsync(_cluster.Line(Line(file, options)));

    private Task<CommandResult> RunAsync(string file, string options = "") => _cluster.RunAsync(Line(file, options));
}
