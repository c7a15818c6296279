using System.Text.Json;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>kafka-broker user, apply and the console refuse the same changes, and ask about the same.</summary>
public sealed class AccessGuardTests
{
    private const string Sha512 = "SCRAM-SHA-512";

    private static readonly Acl BobWrites =
        new(AclResourceType.Topic, "orders", AclPatternType.Literal, "User:bob", "*", AclOperation.Write, AclPermission.Allow);

    private static readonly Acl AnnAdministers =
        new(AclResourceType.Cluster, AclNames.Cluster, AclPatternType.Literal, "User:ann", "*", AclOperation.All, AclPermission.Allow);

    private static readonly Acl AnnWrites = BobWrites with { Principal = "User:ann" };

    // A front end that cannot express a change has null. The caller is ann, who administers the cluster and is no super user.
    private static readonly Dictionary<string, Case> Cases = new()
    {
        ["a grant"] = new(Outcome.Made, "grant bob --produce orders", "users: { bob: { produce: orders } }", Create(BobWrites)),
        ["the own last right"] = new(Outcome.Asked, "revoke ann --admin", "users: { ann: }", Delete(AnnAdministers)),
        ["the own right beside that of a group"] = new(Outcome.Made, "revoke ann --admin", "users: { ann: }", Delete(AnnAdministers))
        {
            Acls = [AnnAdministers with { Principal = "Group:ops" }],
        },
        ["the right of another administrator"] =
            new(Outcome.Made, "revoke bob --admin", "users: { bob: }", Delete(AnnAdministers with { Principal = "User:bob" }))
            {
                Acls = [AnnAdministers with { Principal = "User:bob" }],
            },
        ["an own topic"] = new(Outcome.Made, "revoke ann --produce orders", "users: { ann: { admin: true } }", Delete(AnnWrites))
        {
            Acls = [AnnWrites],
        },
        ["an own denial"] = new(Outcome.Asked, null, null, Create(AnnAdministers with { Permission = AclPermission.Deny })),
        ["hiding the ACLs from everybody"] = new(
            Outcome.Asked, null, "principals: { 'User:*': { acls: [{ deny: Describe, cluster: kafka-cluster }] } }",
            Create(AnnAdministers with { Principal = "User:*", Operation = AclOperation.Describe, Permission = AclPermission.Deny })),
        ["a pattern of users"] = new(
            Outcome.Refused, "grant sho* --produce orders", "users: { 'sho*': { produce: orders } }", Create(Denial("User:sho*")))
        {
            Says = "is no wildcard",
        },
        ["a misspelled type"] =
            new(Outcome.Refused, null, "principals: { 'Users:bob': { produce: orders } }", Create(Denial("Users:bob")))
            {
                Says = "Write User:bob",
            },
        ["a pattern of groups"] = new(
            Outcome.Refused, null, "users: { bob: { acls: [{ deny: Read, group: '*-eu' }] } }",
            Create(Denial("User:bob") with { ResourceType = AclResourceType.Group, ResourceName = "*-eu", Operation = AclOperation.Read }))
        {
            Says = "only names that contain a *",
        },
        ["a prefix as a literal name"] = new(
            Outcome.Refused, null, null,
            Create(Denial("User:bob") with { ResourceType = AclResourceType.Group, ResourceName = "eu-*", Operation = AclOperation.Read })),
        ["the nodes' password"] = new(
            Outcome.Refused, "add peer --new-password", null, ("users/set", new { user = "peer", password = "x" }))
        {
            Says = "could not replicate",
        },
        ["the nodes' password, accepted"] = new(Outcome.Made, "add peer --new-password --accept-node-user", null, null),
        ["the nodes' user"] = new(Outcome.Refused, "remove peer", null, ("users/delete", new { user = "peer" })) { Says = "not replicate" },
        ["an impossible topic"] = new(
            Outcome.Refused, "grant bob --produce a+b", "users: { bob: { produce: a+b } }", Create(BobWrites with { ResourceName = "a+b" }))
        {
            Says = "would match no topic",
        },
        ["removing an impossible topic"] =
            new(Outcome.Made, "revoke bob --produce a+b", "users: { bob: }", Delete(BobWrites with { ResourceName = "a+b" }))
            {
                IsOpen = true,
                Acls = [BobWrites with { ResourceName = "a+b" }],
            },
        ["two topics in one name"] = new(Outcome.Refused, null, null, Create(BobWrites with { ResourceName = "a,b" })),
        ["a prefixed *"] = new(
            Outcome.Refused, "grant bob --produce **", "users: { bob: { produce: '**' } }",
            Create(BobWrites with { ResourceName = "*", PatternType = AclPatternType.Prefixed })),
        ["no user"] = new(Outcome.Refused, null, "users: { '': { produce: orders } }", Create(BobWrites with { Principal = "User:" })),
        ["a certificate"] = new(
            Outcome.Made, null, "users: { 'CN=a,O=b': { produce: orders } }", Create(BobWrites with { Principal = "User:CN=a,O=b" })),
        ["another type of principal"] = new(Outcome.Made, null, null, Create(BobWrites with { Principal = "Service:shop" })),
        ["Write on a group"] = new(Outcome.Refused, null, null, Create(BobWrites with { ResourceType = AclResourceType.Group })),
        ["a quota for *"] = new(Outcome.Refused, null, "quotas: [{ user: '*', producer_byte_rate: 1 }]", Quota("*", 1)) { Says = "nobody" },
        ["a quota"] = new(Outcome.Made, null, "quotas: [{ user: bob, producer_byte_rate: 1 }]", Quota("bob", 1)),
        ["removing a quota for *"] = new(Outcome.Made, null, "quotas: [{ user: '*' }]", Quota("*", null)),
        ["a first ACL"] = new(Outcome.Asked, "grant bob --produce orders", "users: { bob: { produce: orders } }", Create(BobWrites))
        {
            IsOpen = true,
            Says = "may lock out all who have no ACL",
        },
        ["a further ACL"] = new(Outcome.Made, "grant bob --produce orders", "users: { bob: { produce: orders } }", Create(BobWrites))
        {
            IsOpen = true,
            Acls = [AnnWrites with { ResourceName = "*" }],
        },
        ["a first ACL for everything"] = new(
            Outcome.Refused, "grant bob --admin", "users: { bob: { admin: true } }",
            Create(BobWrites with { ResourceName = "*", Operation = AclOperation.All }))
        {
            IsOpen = true,
            Says = "would lock out",
        },
        ["a last ACL"] = new(Outcome.Made, "revoke bob --produce orders", "users: { bob: }", Delete(BobWrites))
        {
            IsOpen = true,
            Acls = [BobWrites],
            Leaves = AclPlaceholders.For(BobWrites),
        },
        ["a last placeholder"] = new(Outcome.Refused, null, null, Delete(AclPlaceholders.For(BobWrites)))
        {
            IsOpen = true,
            Acls = [AclPlaceholders.For(BobWrites)],
            Says = "kafka-acls.sh",
        },
    };

    private enum Outcome
    {
        Made,
        Asked,
        Refused,
    }

    public static TheoryData<string, string> Rows()
    {
        TheoryData<string, string> rows = [];
        foreach ((string name, Case change) in Cases)
        {
            if (change.Command is not null) rows.Add(name, "user");
            if (change.File is not null) rows.Add(name, "apply");
            if (change.Call is not null) rows.Add(name, "console");
        }

        return rows;
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task Every_front_end_has_the_same_guards(string name, string frontEnd)
    {
        Case change = Cases[name];
        using ScratchDirectory files = new();
        await using TestBroker broker = await StartAsync(change);
        object[] before = await StateAsync(broker);

        // Beside these guards, apply asks before every revocation, because nobody has typed it.
        (bool isMade, string text) = await TryAsync(isConfirmed: frontEnd == "apply" && change.Expected == Outcome.Made);

        if (isMade) Assert.DoesNotContain("(! may", text);
        Assert.True(isMade == (change.Expected == Outcome.Made) && text.Contains(change.Says, StringComparison.Ordinal), text);
        Assert.Equal(isMade, !(await StateAsync(broker)).SequenceEqual(before));
        if (change.Leaves is not null) Assert.Contains(change.Leaves, broker.Server.Metadata.Image.Acls.Values.Select(Acl.Of));
        if (isMade) return;
        (isMade, text) = await TryAsync(isConfirmed: true);
        Assert.True(isMade == (change.Expected == Outcome.Asked), text);
        Assert.Equal(isMade, !(await StateAsync(broker)).SequenceEqual(before));

        Task<(bool, string)> TryAsync(bool isConfirmed) => frontEnd switch
        {
            "user" => RunAsync($"user {change.Command}{(change.Command is ['a', ..] ? $" --dir {files.Path}" : "")}", isConfirmed),
            "apply" => RunAsync($"apply {files.Write("cluster.yaml", change.File!)}", isConfirmed),
            _ => CallAsync(broker, change.Call!.Value, isConfirmed),
        };

        async Task<(bool, string)> RunAsync(string line, bool isConfirmed)
        {
            string client = files.Write("ann.properties", """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="secret";
                """);
            CommandResult result = await ToolRun.ToEndAsync(
                $"{line}{(isConfirmed ? " --yes" : "")} --command-config {client} --bootstrap-server {broker.Server.Endpoints["CLIENTS"]}");
            return (result.ExitCode == 0, result.Output + result.Errors);
        }
    }

    private static async Task<(bool, string)> CallAsync(TestBroker broker, (string Name, object Arguments) call, bool isConfirmed)
    {
        using Browser browser = new(broker);
        Assert.Equal(200, await browser.LogInAsync("ann"));
        var arguments = JsonSerializer.SerializeToNode(call.Arguments)!;
        arguments["confirm"] = isConfirmed;
        (int status, string body) = await browser.PostAsync(call.Name, arguments.ToJsonString());
        return (status == 200, body);
    }

    private static async Task<TestBroker> StartAsync(Case change)
    {
        (string, string)[] asPeer = change.Command?.Contains("peer", StringComparison.Ordinal) != true ? [] :
        [
            ("inter.broker.listener.name", "CLIENTS"), ("sasl.mechanism.inter.broker.protocol", Sha512),
            ("listener.name.clients.scram-sha-512.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=peer password=secret;"),
        ];
        TestBroker broker = await SecuredBroker.StartAsync(
            [Browser.Endpoint, ("allow.everyone.if.no.acl.found", $"{change.IsOpen}"), ("acl.group.ops", "User:ann"), .. asPeer]);
        foreach (string user in (string[])["bob", "peer", "sho*"]) await broker.AddUserAsync(ScramHash.Sha512, user, "secret");
        using TestClient admin = await broker.ConnectAsync();
        await admin.CallAsync(AclRequests.Create([AnnAdministers, .. change.Acls]), 3);
        await admin.CallAsync(ConfigRequests.AlterQuotas([("user", "*")], [("producer_byte_rate", 2)]), 1);
        return broker;
    }

    // The image shares its parts until they change.
    private static async Task<object[]> StateAsync(TestBroker broker)
    {
        await MetadataSpread.UntilEverywhereAsync([broker.Server.Endpoints["CONTROLLER"].Port, broker.Port]);
        MetadataImage image = broker.Server.Metadata.Image;
        return [image.Acls, image.ScramCredentials, image.ClientQuotas];
    }

    private static Acl Denial(string principal) => BobWrites with { Principal = principal, Permission = AclPermission.Deny };

    private static (string, object) Create(Acl acl) => ("acls/create", ArgumentsOf(acl));

    private static (string, object) Delete(Acl acl) => ("acls/delete", ArgumentsOf(acl));

    private static (string, object) Quota(string name, int? value) =>
        ("quotas/set", new { entity = new[] { new { type = "user", name } }, key = "producer_byte_rate", value });

    private static object ArgumentsOf(Acl acl) => new
    {
        principal = acl.Principal,
        host = acl.Host,
        permission = $"{acl.Permission}",
        operation = $"{acl.Operation}",
        type = $"{acl.ResourceType}",
        name = acl.ResourceName,
        pattern = $"{acl.PatternType}",
    };

    private sealed record Case(Outcome Expected, string? Command, string? File, (string Name, object Arguments)? Call)
    {
        /// <summary>allow.everyone.if.no.acl.found</summary>
        public bool IsOpen { get; init; }

        /// <summary>Those that the cluster has before.</summary>
        public Acl[] Acls { get; init; } = [];

        public string Says { get; init; } = "";

        public Acl? Leaves { get; init; }
    }
}
