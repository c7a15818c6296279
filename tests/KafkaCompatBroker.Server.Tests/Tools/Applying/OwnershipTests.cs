using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Tools.Tests.Applying;

public sealed class OwnershipTests : IDisposable
{
    private const string Owners = """
        platform: [platform.yaml]
        teams:
          a.yaml: { topics: ['a.*'], users: [a], groups: [ga], transactional-ids: [ta], subjects: ['s-*', s-key] }
          b.yaml: { topics: [b], users: ['u*'], max-quotas: { producer_byte_rate: 100 } }
        """;

    private static readonly string[] Topics = ["a", "a-", "a-b", "a-value", "a.b", "ab", "b", "_schemas", "_s"];
    private static readonly string[] Subjects = [.. from topic in Topics from end in (string[])["-key", "-value"] select topic + end];

    private static readonly string[] Entries =
    [
        "produce: 'NAME'", "consume: 'NAME'", "streams: 'NAME'", "acls: [{ allow: All, topic: 'NAME' }]",
        "acls: [{ deny: All, topic: 'NAME' }]", "admin: true", "plan: true",
    ];

    private readonly ScratchDirectory _files = new();

    public void Dispose() => _files.Dispose();

    /// <summary>The judge of ownership is a plain comparison of names, and that of an ACL's reach is the authorizer's rule.</summary>
    [Fact]
    public void No_file_that_is_accepted_grants_denies_or_revokes_anything_on_what_it_does_not_own()
    {
        Random random = new(1);
        string[] resources = [.. Topics, .. Subjects.Concat(Topics).Append("a-v").Select(static name => Grants.Subjects + name), "*"];
        int accepted = 0;
        for (int round = 0; round < 6_000; round++)
        {
            string owned = Pattern(Topics), name = Pattern(resources);
            string entry = Entries[random.Next(Entries.Length)].Replace("NAME", name, StringComparison.Ordinal);
            List<FileError> errors = [];
            YamlValue root = YamlValue.Parse("a", $"{{ owns: {{ topics: '{owned}' }}, users: {{ u: {{ {entry} }} }} }}", variables: null);
            ClusterFileSet files = new([new ClusterFileReader(errors).Read(root, new("/none", "/none"))], [], errors);
            if (errors is not []) continue;
            accepted++;
            Acl other = Grants.On(AclResourceType.Topic, Pattern(resources)) with { Principal = "User:u" };
            Assert.All(files.All.Users[0].Acls.Select(static each => each.Acl).Concat(files.Revokes(other) ? [other] : []), acl =>
            {
                Assert.Equal(AclResourceType.Topic, acl.ResourceType);
                Assert.All(Topics.Where(acl.Matches), topic => Assert.True(IsOwned(topic) && topic != "_schemas", $"{owned}: {acl}"));
                Assert.All(
                    Subjects.Where(each => Reaches(acl, each)),
                    each => Assert.True(IsOwned(each[..each.LastIndexOf('-')]), $"{owned}: {acl}"));
            });

            bool IsOwned(string topic) => owned.EndsWith('*') ? topic.StartsWith(owned[..^1], StringComparison.Ordinal) : topic == owned;
        }

        Assert.InRange(accepted, 100, 3_000);

        string Pattern(string[] names) =>
            names[random.Next(names.Length)] is var name && name != "*" && random.Next(2) == 0 ? $"{name}*" : name;

        static bool Reaches(Acl acl, string subject) => acl.Matches(Grants.Subjects + subject)
            && (acl.Permission == AclPermission.Deny || acl.PatternType == AclPatternType.Literal
                || acl.ResourceName.Length <= SubjectRights.AllowingPrefixMax(Grants.Subjects + subject));
    }

    [Theory]
    [InlineData("a.yaml", "users: { x: { consume: a.x } }", null)]
    [InlineData("a.yaml", "{ users: { a: { deleted: true } }, quotas: [{ user: a, client-id: c, request_percentage: 1 }] }", null)]
    [InlineData("a.yaml", "users: { x: { acls: [{ allow: Read, group: ga }, { allow: Write, transactional-id: ta }] } }", null)]
    [InlineData("a.yaml", "users: { x: { acls: [{ deny: All, topic: 'a.x*' }, { deny: All, topic: '_schemas/s-k*' }] } }", null)]
    [InlineData("a.yaml", "schemas: { a.-value: { file: s.avsc } }", null)]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { groups: ['_*'] } }", null)]
    [InlineData("platform.yaml", "quotas: [{ client-id: c, request_percentage: 1 }]", null)]
    [InlineData("platform.yaml", "{ topics: { c: }, users: { x: { consume: '*', monitor: true } } }", null)]
    [InlineData("a.yaml", "users: { x: { consume: '${T}' } }", "b.yaml owns the topic b")]
    [InlineData("a.yaml", "users: { x: { consume: 'a*' } }", "does not own the topic a*")]
    [InlineData("a.yaml", "users: { x: { monitor: true } }", "does not own the cluster.")]
    [InlineData("a.yaml", "users: { x: { acls: [{ deny: All, topic: '_schemas/s-*' }] } }", "does not own the subject s-*")]
    [InlineData("a.yaml", "users: { x: { group: g } }", "does not own the group g")]
    [InlineData("a.yaml", "users: { b: { deleted: true } }", "does not own the user User:b")]
    [InlineData("a.yaml", "topics: { b: { deleted: true } }", "b.yaml owns the topic b")]
    [InlineData("a.yaml", "schemas: { b-value: { file: s.avsc } }", "b.yaml owns the subject b-value")]
    [InlineData("a.yaml", "schemas: { a.x-value: { file: ../s.avsc } }", "leads out of")]
    [InlineData("a.yaml", "quotas: [{ user: <default>, request_percentage: 1 }]", "only the quotas of users that it owns")]
    [InlineData("a.yaml", "quotas: [{ client-id: c, request_percentage: 1 }]", "only the quotas of users that it owns")]
    [InlineData("a.yaml", "owns: { topics: c }", "says what this file owns")]
    [InlineData("platform.yaml", "users: { x: { produce: a.x } }", "a.yaml owns the topic a.x")]
    [InlineData("b.yaml", "quotas: [{ user: u, producer_byte_rate: 100, consumer_byte_rate: 900 }]", null)]
    [InlineData("b.yaml", "quotas: [{ user: u, producer_byte_rate: 101 }]", "producer_byte_rate to 100 in all, but this file sets 101")]
    [InlineData("b.yaml", "quotas: [{ user: u, producer_byte_rate: 60 }, { user: u2, producer_byte_rate: 60 }]", "this file sets 120")]
    [InlineData("b.yaml", "quotas: [{ user: u, client-id: <default>, producer_byte_rate: 1 }]", "every new client id")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { max-quotas: { producer_rate: 1 } } }", "producer_rate is unknown here")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { max-quotas: { producer_byte_rate: 1MB } } }", "must be a number above 0")]
    [InlineData("kafka-owners.yaml", "unmanaged: ['*-changelog']", "unmanaged takes the names of topics, and prefixes")]
    [InlineData("c.yaml", "topics: { c: }", "does not name")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { topics: ['b*'] }, b.yaml: { topics: [b] } }", "Both a.yaml and b.yaml own")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { groups: ['g*'] }, b.yaml: { groups: [g] } }", "own the group g.")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { groups: [g] }, b.yaml: { groups: ['g*'] } }", "own the group g.")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { groups: ['*'] } }", "*: a team owns names, and prefixes")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { groups: ['a*b'] } }", "a*b: a team owns names, and prefixes")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { subjects: [b-key] }, b.yaml: { topics: [b] } }", "own the subject b-key")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { topics: ['_*'] } }", "belongs to the cluster")]
    [InlineData("kafka-owners.yaml", "teams: { a.yaml: { topics: ['${T}'] } }", "line 1")]
    [InlineData("kafka-owners.yaml", "teams: { gone.yaml: }", "There is no such file")]
    public void The_file_of_owners_decides_also_for_a_single_file(string name, string text, string? error)
    {
        WriteDirectory();

        string errors = Load(_files.Write(name, text));

        if (error is null) Assert.Empty(errors);
        else Assert.Contains(error, errors);
    }

    [Fact]
    public void Neither_a_link_nor_a_file_of_owners_of_its_own_frees_a_team()
    {
        if (OperatingSystem.IsWindows()) return;
        using ScratchDirectory outside = new();
        WriteDirectory();
        Directory.CreateSymbolicLink(_files["linked"], outside.Path);
        Directory.CreateSymbolicLink(outside["linked"], _files.Path);
        outside.Write("s.avsc", "\"int\"");

        Assert.Contains("leads out of", Load(_files.Write("a.yaml", "schemas: { a.x: { file: linked/s.avsc } }")));
        File.Delete(_files["b.yaml"]);
        File.CreateSymbolicLink(_files["b.yaml"], outside.Write("b.yaml", "{}"));
        Assert.Contains("b.yaml leads out of", Load(_files["b.yaml"]));
        _files.Write("a.yaml", "topics: { b: }");
        Assert.Contains("b.yaml owns the topic b", Load(outside["linked/a.yaml"]));
        Directory.CreateDirectory(_files["a"]);
        _files.Write("a/kafka-owners.yaml", "platform: [c.yaml]");
        Assert.Contains("Only one kafka-owners.yaml may apply", Load(_files.Write("a/c.yaml", "topics: { b: }")));
    }

    [Fact]
    public void A_directory_stands_for_every_named_file_below_it_also_behind_a_link()
    {
        if (OperatingSystem.IsWindows()) return;
        using ScratchDirectory outside = new();
        Directory.CreateDirectory(_files["..data/teams"]);
        _files.Write("..data/kafka-owners.yaml", "{ platform: [p.yaml], teams: { teams/a.yaml: { topics: a }, teams/b.yaml: } }");
        _files.Write("..data/p.yaml", "topics: { p: }");
        _files.Write("..data/teams/a.yaml", "topics: { a: }");
        _files.Write("..data/teams/b.yaml", "{}");
        File.CreateSymbolicLink(_files["kafka-owners.yaml"], "..data/kafka-owners.yaml");
        File.CreateSymbolicLink(_files["p.yaml"], "..data/p.yaml");
        Directory.CreateSymbolicLink(_files["teams"], "..data/teams");

        Assert.Equal(("p a", true, 0), Read(_files.Path));
        Assert.Equal(("a", false, 0), Read(_files["teams"]));
        Assert.Equal(("p", false, 0), Read(_files["p.yaml"]));
        _files.Write("..data/teams/unnamed.yaml", "{}");
        Assert.Equal(("p a", true, 1), Read(_files.Path));
        Directory.Delete(_files["teams"]);
        Directory.CreateSymbolicLink(_files["teams"], outside.Path);
        foreach (string name in (string[])["a.yaml", "b.yaml"]) outside.Write(name, "{}");
        Assert.Contains("a.yaml leads out of", Load(_files.Path));

        static (string Topics, bool IsWhole, int Skipped) Read(string path)
        {
            List<FileError> errors = [];
            ClusterFileSet files = ClusterFileSet.Load([path], static _ => null, errors);
            Assert.Empty(errors);
            return (string.Join(' ', files.All.Topics.Select(static topic => topic.Name)), files.IsWhole, files.SkippedLinks.Count);
        }
    }

    [Theory]
    [InlineData("", "users: { x: { consume: t, group: g } }", null)]
    [InlineData("", "users: { x: { consume: t } }", "consume needs group")]
    [InlineData("", "topics: [", "a.yaml: ")]
    [InlineData("", "schemas: { s: { file: ../s.avsc } }", null)]
    [InlineData("team/a.yaml", "schemas: { s: { file: ../s.avsc } }", "leads out of")]
    [InlineData("empty", "{}", "has no file that ends in .yaml or .yml.")]
    public void Without_owners_a_file_must_be_complete_and_stay_within_what_was_named(string named, string text, string? error)
    {
        Directory.CreateDirectory(_files["team"]);
        Directory.CreateDirectory(_files["empty"]);
        _files.Write("s.avsc", "\"int\"");
        _files.Write("team/a.yaml", text);

        string errors = Load(Path.Join(_files.Path, named));

        if (error is null) Assert.Empty(errors);
        else Assert.Contains(error, errors);
    }

    private static string Load(string path)
    {
        List<FileError> errors = [];
        return Record.Exception(() => ClusterFileSet.Load([path], static _ => "b", errors)) is IOException refusal ? refusal.Message
            : string.Join('\n', FileError.Lines(errors));
    }

    private void WriteDirectory()
    {
        _files.Write("kafka-owners.yaml", Owners);
        _files.Write("s.avsc", "\"int\"");
        foreach (string name in (string[])["a.yaml", "b.yaml", "platform.yaml"]) _files.Write(name, "{}");
    }
}
