using System.Text.Json;
using System.Web;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.RegistryClient.Tests;

/// <summary>Each context has its own ids, and a record is never read with a schema that is only a guess among several.</summary>
public sealed class SchemaFinderTests
{
    private const int Id = 7;

    private static readonly Guid KnownGuid = new(1, 0, 0, new byte[8]);
    private static readonly SchemaUse Value = new(Id, IsKey: false);

    [Theory]
    [InlineData("orders-value :.a:x", ".", true)]
    [InlineData(":.b:x :.a:orders-value", ".a", true)]
    [InlineData("other-value :.a:x", ".", false)]
    [InlineData(":.a:x", ".a", false)]
    [InlineData("", ".", false)]
    public async Task An_id_means_the_schema_of_the_topics_subject_or_else_the_only_one(string subjects, string context, bool isUnder)
    {
        Registry registry = new(subjects);
        SchemaFinder finder = FinderOf(registry);

        Assert.Equal(context, ContextOf(await finder.FindAsync("orders", Value)));
        Assert.Equal(isUnder, await finder.IsUnderSubjectAsync("orders", Value));
    }

    [Fact]
    public async Task An_id_that_several_other_contexts_have_is_refused() => Assert.Equal(
        "The contexts .a, .b each have a schema 7, under other subjects.", await RefusalAsync(FinderOf(new(":.a:x :.b:y")), Value));

    [Theory]
    [InlineData("other-value", true, true, true)]
    [InlineData("other-value other-key", true, true, false)]
    [InlineData("other-value", true, false, false)]
    [InlineData("other-value", false, true, false)]
    public async Task A_key_that_may_be_a_number_is_not_read_with_a_schema_of_values(
        string subjects, bool isKey, bool mayBeNumber, bool isRefused) => Assert.Equal(
        isRefused ? "Schema 7 is not registered for keys." : null,
        await RefusalAsync(FinderOf(new(subjects)), new(Id, isKey) { MayBeNumber = mayBeNumber }));

    [Fact]
    public async Task A_guid_names_its_id_and_context()
    {
        SchemaFinder finder = FinderOf(new(":.a:x"));

        Assert.Equal(".a", ContextOf(await finder.FindAsync("orders", new(0, false) { Guid = KnownGuid })));
        Assert.Equal($"Schema {Guid.Empty} not found", await RefusalAsync(finder, new(0, false) { Guid = Guid.Empty }));
    }

    [Fact]
    public async Task A_user_gets_no_schema_that_the_registry_hides_from_that_user()
    {
        SchemaRegistryClient client = new(new Registry("orders-value"), TimeProvider.System);

        Assert.Null(await RefusalAsync(new(client, new Registry("orders-value")), Value));
        Assert.Equal("Schema 7 not found", await RefusalAsync(new(client, new Registry("")), Value));
    }

    [Theory]
    [InlineData(400, true, false)]
    [InlineData(403, true, false)]
    [InlineData(404, true, true)]
    [InlineData(405, true, false)]
    [InlineData(501, true, false)]
    [InlineData(401, false, false)]
    [InlineData(500, false, false)]
    public async Task A_list_that_a_product_lacks_is_empty_but_one_that_fails_is_not(int status, bool isEmpty, bool isEmptyForUser)
    {
        Registry registry = new("orders-value") { ListStatus = status };

        Assert.Equal(isEmpty, await IsEmptyAsync(FinderOf(registry)));
        Assert.Equal(isEmptyForUser, await IsEmptyAsync(new(new(registry, TimeProvider.System), registry)));

        static async Task<bool> IsEmptyAsync(SchemaFinder finder) =>
            await Record.ExceptionAsync(async () => Assert.Empty(await finder.ListSubjectsAsync(""))) is null;
    }

    [Fact]
    public async Task What_was_found_is_remembered_for_a_bounded_number_of_topics()
    {
        Registry registry = new(":.a:x");
        SchemaFinder finder = FinderOf(registry);
        foreach (int topic in Enumerable.Range(0, 1000)) await finder.FindAsync($"t{topic}", Value);
        int requests = registry.Paths.Count;

        await finder.FindAsync("t0", Value);
        Assert.Equal(requests, registry.Paths.Count);
        Assert.Single(registry.Paths, "/contexts");

        await finder.FindAsync("one-more", Value);
        requests = registry.Paths.Count;
        await finder.FindAsync("t0", Value);
        Assert.True(registry.Paths.Count > requests);
    }

    [Theory]
    [InlineData(":.a:orders-value", ".a")]
    [InlineData("alias", ".b")]
    public async Task The_latest_schema_is_of_the_context_that_responds_and_outdates_a_failure(string subject, string context)
    {
        Registry registry = new("") { HasSchemas = false };
        SchemaRegistryClient client = new(registry, new FakeTimeProvider());
        await Assert.ThrowsAsync<RegistryRequestException>(() => client.GetSchemaAsync(Id, context).AsTask());
        registry.HasSchemas = true;

        Assert.Equal(context, ContextOf(await new SchemaFinder(client).FindLatestAsync(subject)));
    }

    [Fact]
    public async Task Subjects_are_listed_by_prefix_and_their_ids_from_the_newest()
    {
        SchemaFinder finder = FinderOf(new("a&b-key a&b-value a-value"));

        Assert.Equal(["a&b-key", "a&b-value"], await finder.ListSubjectsAsync("a&b"));
        Assert.Equal([30, 10], await finder.ListIdsAsync("a-value"));
    }

    private static SchemaFinder FinderOf(Registry registry) => new(new(registry, TimeProvider.System));

    private static string ContextOf(RegisteredSchema found)
    {
        Assert.Equal(Id, found.Id);
        return JsonSerializer.Deserialize<string>(found.Schema.Decode(new byte[] { 0 }, JsonStyle.Standard))!.Replace('_', '.');
    }

    private static async Task<string?> RefusalAsync(SchemaFinder finder, SchemaUse use) =>
        (await Record.ExceptionAsync(() => finder.FindAsync("orders", use).AsTask()))?.Message;

    /// <summary>In each context, the id is an enum whose only symbol names that context.</summary>
    /// <param name="names">The subjects that have the id, with blanks between them.</param>
    private sealed class Registry(string names) : IRegistryTransport
    {
        private readonly string[] _subjects = names.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        public List<string> Paths { get; } = [];

        public int ListStatus { get; init; } = 200;

        public bool HasSchemas { get; set; } = true;

        public Task<RegistryResponse> SendAsync(string method, string pathAndQuery, byte[]? body, CancellationToken cancellation)
        {
            Assert.Equal("GET", method);
            Paths.Add(pathAndQuery);
            Uri address = new($"http://localhost{pathAndQuery}");
            var query = HttpUtility.ParseQueryString(address.Query);
            string subject = query["subject"] ?? "", context = SchemaRegistryClient.ContextOf(subject);
            object? content = address.AbsolutePath.Split('/')[1..] switch
            {
                ["contexts"] => _subjects.Select(SchemaRegistryClient.ContextOf).Prepend(".").Distinct(),
                ["subjects"] => _subjects.Where(name => name.StartsWith(query["subjectPrefix"]!, StringComparison.Ordinal)),
                ["subjects", _, "versions"] => (int[])[1, 3],
                ["subjects", "alias", "versions", "latest"] => new { id = Id, subject = ":.b:target" },
                ["subjects", _, "versions", "latest"] => new { id = Id },
                ["subjects", _, "versions", var version] => new { id = version == "1" ? 10 : 30 },
                ["schemas", "guids", var guid, "ids"] => guid == $"{KnownGuid}" ? [new { id = Id, context = ".a" }] : (object[])[],
                ["schemas", "ids", _, "versions"] => UsersOfId(subject, context).Select(static name => new { subject = name }),
                ["schemas", "ids", _] when HasSchemas =>
                    new { schema = $$"""{"type":"enum","name":"E","symbols":["{{context.Replace('.', '_')}}"]}""" },
                _ => null,
            };
            int status = content is null ? 404 : content is System.Collections.IEnumerable ? ListStatus : 200;
            return Task.FromResult(new RegistryResponse(status, JsonSerializer.SerializeToUtf8Bytes(content)));
        }

        // A subject without a context is also looked for in the other contexts.
        private IEnumerable<string> UsersOfId(string subject, string context)
        {
            string? home = _subjects.FirstOrDefault(name => name == subject || name.EndsWith($":{subject}", StringComparison.Ordinal));
            string found = home is null ? context : SchemaRegistryClient.ContextOf(home);
            return _subjects.Where(name => SchemaRegistryClient.ContextOf(name) == found);
        }
    }
}
