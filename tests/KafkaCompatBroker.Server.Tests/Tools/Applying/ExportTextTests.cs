using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Tools.Applying;

namespace KafkaCompatBroker.Tools.Tests.Applying;

/// <summary>The text of an export and of a plan, which people keep in git and scripts read.</summary>
public sealed class ExportTextTests
{
    private static readonly ExistingTopic Plain = new(default, 1, null);

    [Fact]
    public void Topics_and_quotas_are_sorted_and_internal_topics_and_throttles_are_left_out()
    {
        ExistingTopic orders = new(default, 6, 3)
        {
            Own = new() { ["segment.ms"] = "5", ["leader.replication.throttled.replicas"] = "*", ["cleanup.policy"] = "compact" },
        };
        ClusterState state = new(
            new() { ["orders"] = orders, ["_schemas"] = Plain, ["__consumer_offsets"] = Plain, ["audit"] = Plain },
            null,
            new()
            {
                [new([("user", "bob")])] = new() { ["producer_byte_rate"] = 1 },
                [new([("user", "ann"), ("client-id", null)])] = new() { ["request_percentage"] = 0.5, ["consumer_byte_rate"] = 9 },
            });

        Assert.Equal(
            new(
                """
                topics:
                  audit:
                    partitions: 1
                  orders:
                    partitions: 6
                    replication-factor: 3
                    properties:
                      cleanup.policy: compact
                      segment.ms: 5
                users: {}
                quotas:
                  - user: ann
                    client-id: '<default>'
                    consumer_byte_rate: 9
                    request_percentage: 0.5
                  - user: bob
                    producer_byte_rate: 1

                """,
                "the internal topics __consumer_offsets, _schemas.",
                IsComplete: true),
            Export(state));
    }

    [Fact]
    public void Acls_are_said_in_the_widest_words_that_grant_nothing_more()
    {
        Acl denial = Grants.On(AclResourceType.Group, "g") with { Principal = "Group:ops", Permission = AclPermission.Deny };
        Acl[] acls =
        [
            .. Granted("User:shop", "produce b", "produce a*", "consume c", "group g", "streams app"),
            .. Granted("User:ci", "plan"),
            .. Granted("User:lone", "consume a*"),
            .. Granted("Group:readers", "monitor"),
            denial with { ResourceName = "h*", Operation = AclOperation.Read, Host = "10.0.0.1" },
            denial with { Operation = AclOperation.Describe },
            denial with { Operation = AclOperation.Read },
            AclPlaceholders.ForTopic("closed"),
        ];

        Assert.Equal(
            new(
                """
                topics: {}
                users:
                  ci:
                    plan: true
                  lone:
                    acls:
                      - {allow: [Read], topic: '_schemas/a*'}
                      - {allow: [Read, DescribeConfigs], topic: a*}
                  shop:
                    produce: [a*, b]
                    consume: [c]
                    group: [g]
                    streams: [app]
                principals:
                  Group:ops:
                    acls:
                      - {deny: [Read, Describe], group: g}
                      - {deny: [Read], group: h*, literal: true, host: '10.0.0.1'}
                  Group:readers:
                    monitor: true
                quotas: []

                """,
                "",
                IsComplete: true),
            Export(new([], acls, [])));
    }

    [Theory]
    [InlineData("User:ann", "users:\n  ann:\n    monitor: true\n")]
    [InlineData("Group:ops", "users: {}\nprincipals:\n  Group:ops:\n    monitor: true\n")]
    public void Other_principals_have_a_section_only_if_there_are_any(string principal, string sections) =>
        Assert.Equal($"topics: {{}}\n{sections}quotas: []\n", Export(new([], Granted(principal, "monitor"), [])).Text);

    [Theory]
    [InlineData("null", "'null'")]
    [InlineData("True", "'True'")]
    [InlineData("false", "'false'")]
    [InlineData("yes", "'yes'")]
    [InlineData("NO", "'NO'")]
    [InlineData("y", "'y'")]
    [InlineData("n", "'n'")]
    [InlineData("on", "'on'")]
    [InlineData("off", "'off'")]
    [InlineData("007", "'007'")]
    [InlineData("1\nb", "\"1\\nb\"")]
    [InlineData("1\u2028b", "\"1\\Lb\"")]
    [InlineData("1\u2029b", "\"1\\Pb\"")]
    public void A_name_is_quoted_where_another_program_would_misread_it(string name, string written) =>
        Assert.Contains($"group: [{written}]", Export(new([], Granted("User:ann", $"group {name}"), [])).Text);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_topic_that_cannot_be_read_fails_the_export_but_a_mirrored_one_does_not(bool isMirrored) => Assert.Equal(
        new("topics: {}\nusers: {}\nquotas: []\n", "the topic t. Why.", IsComplete: isMirrored),
        Export(new(new() { ["t"] = Plain with { Obstacle = "Why.", IsMirrored = isMirrored } }, [], [])));

    [Theory]
    [InlineData("<default>")]
    [InlineData("*")]
    public void A_quota_that_a_file_would_give_to_others_fails_the_export(string name)
    {
        QuotaEntity entity = new([("user", "ann"), ("client-id", name)]);

        Exported exported = Export(new([], [], new() { [entity] = new() { ["producer_byte_rate"] = 1 } }));

        Assert.Equal(("topics: {}\nusers: {}\nquotas: []\n", false), (exported.Text, exported.IsComplete));
        Assert.Equal($"the quotas of {ClusterFile.Describe(entity)}, whose name a file cannot have.", exported.Omitted);
    }

    [Fact]
    public void A_plan_says_the_same_in_lines_and_in_json()
    {
        PlanReport report = new()
        {
            Changes = { new('+', "topic", "a", "new"), new('~', "topic", "b", "shorter", "loses records"), new('-', "user", "c", "Read") },
            Drift = { "d" },
            NotValidated = { "v" },
            Notes = { "n" },
        };

        Assert.Equal(["No differences."], new PlanReport().Lines());
        Assert.Equal(
            ["+ topic a: new", "~ topic b: shorter  (! loses records)", "- user c: Read", "Drift: d", "Not validated: v", "Note: n"],
            report.Lines());
        Assert.Equal(
            """
            {"changes":[{"action":"add","kind":"topic","name":"a","detail":"new","risk":null},
            {"action":"change","kind":"topic","name":"b","detail":"shorter","risk":"loses records"},
            {"action":"remove","kind":"user","name":"c","detail":"Read","risk":null}],
            "drift":["d"],"notValidated":["v"],"notes":["n"]}
            """.ReplaceLineEndings(""),
            report.ToJson().ToJsonString());
    }

    /// <param name="principal">Who gets the ACLs.</param>
    /// <param name="grants">Each is a flag, or the word of a list with a blank and a name.</param>
    private static Acl[] Granted(string principal, params string[] grants) => Grants.Of(
        principal, word => [.. from grant in grants let parts = grant.Split(' ') where parts[0] == word select parts[1]], grants.Contains);

    private static Exported Export(ClusterState state)
    {
        using StringWriter output = new();
        List<string> omitted = [];
        ClusterExport export = new(output, omitted.Add);
        export.Write(state);
        return new(output.ToString(), string.Join('\n', omitted), export.IsComplete);
    }

    private sealed record Exported(string Text, string Omitted, bool IsComplete);
}
