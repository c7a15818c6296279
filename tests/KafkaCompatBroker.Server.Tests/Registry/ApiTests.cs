using System.Text.Json;
using System.Text.Json.Nodes;
using static KafkaCompatBroker.Registry.Tests.RegistryCaller;

namespace KafkaCompatBroker.Registry.Tests;

public sealed class ApiTests : IAsyncLifetime
{
    private static readonly string First = AvroRecord("R", "a"), Second = AvroRecord("R", "a", "b?"), Third = AvroRecord("R", "a", "b");

    private TestBroker _broker = null!;

    private RegistryCaller Registry { get; set; } = null!;

    public async Task InitializeAsync() => Registry = new(_broker = await TestBroker.StartAsync(Properties()));

    public async Task DisposeAsync()
    {
        Registry.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task One_schema_has_one_id_in_all_subjects_and_is_found_in_every_way()
    {
        await Registry.ExpectAsync("[]", "GET /subjects");
        await Registry.ExpectAsync("[]", "GET /associations/resources/-/orders?resourceType=topic");
        await Registry.ExpectAsync("""{"id":1}""", "POST /subjects/a%2Fb/versions", new { schema = """{ "type": "string" }""" });
        Assert.Equal((2, 3), (await Registry.RegisterAsync("r", First), await Registry.RegisterAsync("r", Second)));
        Assert.Equal(2, await Registry.RegisterAsync("r", First));
        Assert.Equal(1, await Registry.RegisterAsync("s", "\"string\""));
        await Registry.ExpectAsync("""["a/b","r","s"]""", "GET /subjects");
        await Registry.ExpectAsync("""["r"]""", "GET /subjects?offset=1&limit=1");
        await Registry.ExpectAsync("[1,2]", "GET /subjects/r/versions");
        await Registry.ExpectAsync("""{"schema":"\"string\"","schemaType":"AVRO","maxId":3}""", "GET /schemas/ids/1?fetchMaxId=True");
        await Registry.ExpectAsync("""[{"subject":"a/b","version":1},{"subject":"s","version":1}]""", "GET /schemas/ids/1/versions");
        await Registry.ExpectAsync(Second, "GET /subjects/r/versions/latest/schema");
        await Registry.ExpectAsync(
            """{"subject":"s","version":1,"id":1,"schema":"\"string\"","schemaType":"AVRO"}""",
            "POST /subjects/s",
            new { schema = "\"string\"" });
        Assert.Equal(3, (await Registry.ReadAsync("GET /schemas?latestOnly=true")).AsArray().Count);

        Registry.Http.DefaultRequestHeaders.Add("Confluent-Accept-Unknown-Properties", "true");
        JsonNode registered = await Registry.ReadAsync("POST /subjects/r/versions", new { schema = Second });
        Assert.Equal((2, Second),
            ((int)registered["version"]!, (string?)(await Registry.ReadAsync($"GET /schemas/guids/{registered["guid"]}"))["schema"]));
        Assert.Equal(4, (await Registry.FetchAsync()).Count);
    }

    [Fact]
    public async Task Errors_have_the_codes_that_clients_expect()
    {
        await Registry.RegisterAsync("r", First);
        await Registry.ExpectAsync("404 40401", "GET /subjects/x/versions");
        await Registry.ExpectAsync("404 40401", "POST /subjects/x", new { schema = First });
        await Registry.ExpectAsync("404 40402", "GET /subjects/r/versions/2");
        await Registry.ExpectAsync("404 40403", "POST /subjects/r", new { schema = Second });
        await Registry.ExpectAsync("404 40403", "GET /schemas/ids/2");
        await Registry.ExpectAsync("404 40408", "GET /config/r");
        await Registry.ExpectAsync("404 40409", "GET /mode/r");
        await Registry.ExpectAsync("404 404", "GET /dek-registry/v1/keks");
        await Registry.ExpectAsync("405 405", "PUT /subjects");
        await Registry.ExpectAsync("400 400", "POST /subjects/r/versions", new { schema = 1 });
        await Registry.ExpectAsync("422 42201", "POST /subjects/r/versions", new { schema = "{" });
        await Registry.ExpectAsync("422 42201", "POST /subjects/r/versions", new { schema = new string('[', 10_000) });
        await Registry.ExpectAsync("422 42202", "GET /subjects/r/versions/0");
        await Registry.ExpectAsync("422 42203", "PUT /config", new { compatibility = "SIDEWAYS" });
        await Registry.ExpectAsync("422 422", "PUT /config", new { validateRules = true });
        await Registry.ExpectAsync("422 42204", "PUT /mode", new { mode = "X" });
        await Registry.ExpectAsync("422 42208", "POST /subjects/a%0Ab/versions", new { schema = First });
        await Registry.ExpectAsync("422 42209", "POST /subjects/x/versions", new { schema = new string(' ', 1_100_000) + First });
        var large = new { properties = new { text = new string('x', 1_100_000) } };
        await Registry.ExpectAsync("422 42209", "POST /subjects/x/versions", new { schema = First, metadata = large });
    }

    [Theory]
    [InlineData("NONE", true, true, true)]
    [InlineData("BACKWARD", true, true, false)]
    [InlineData("BACKWARD_TRANSITIVE", false, true, false)]
    [InlineData("FORWARD", true, false, true)]
    [InlineData("FULL", true, false, false)]
    [InlineData("FULL_TRANSITIVE", false, false, false)]
    public async Task Each_level_accepts_its_changes(string level, bool dropsDefault, bool dropsField, bool addsRequiredField)
    {
        await Registry.ExpectAsync(
            $$"""{"compatibility":"{{level}}"}""", "PUT /config/r", new { compatibility = level.ToLowerInvariant() });
        await Registry.RegisterAsync("r", First);
        await Registry.RegisterAsync("r", Second);
        (string, bool)[] changes =
            [(Third, dropsDefault), (AvroRecord("R", "b?"), dropsField), (AvroRecord("R", "a", "b?", "c"), addsRequiredField)];
        foreach ((string schema, bool isCompatible) in changes)
        {
            JsonNode verdict = await Registry.ReadAsync("POST /compatibility/subjects/r/versions?verbose=true", new { schema });
            Assert.Equal((isCompatible, isCompatible), ((bool)verdict["is_compatible"]!, verdict["messages"]!.AsArray().Count == 0));
            if (!isCompatible) await Registry.ExpectAsync("409 409", "POST /subjects/r/versions", new { schema });
        }

        await Registry.ExpectAsync($$"""{"compatibilityLevel":"{{level}}"}""", "DELETE /config/r");
        await Registry.ExpectAsync("""{"compatibilityLevel":"BACKWARD"}""", "GET /config/r?defaultToGlobal=true");
    }

    [Fact]
    public async Task An_Avro_schema_with_its_references_inline_is_the_version_that_has_them()
    {
        var references = new[] { new { name = "R", subject = "r", version = 1 } };
        await Registry.RegisterAsync("r", First);
        await Registry.ExpectAsync("""{"id":2}""", "POST /subjects/o/versions", new { schema = Outer("\"R\""), references });

        Assert.Equal(2, (int)(await Registry.ReadAsync("POST /subjects/o", new { schema = Outer(First) }))["id"]!);
        Assert.Equal(2, await Registry.RegisterAsync("o", Outer(First)));
        await Registry.ExpectAsync("404 40403", "POST /subjects/o", new { schema = Outer(Second) });
        Assert.Equal(3, await Registry.RegisterAsync("o", Outer(Second)));

        // A version that matches exactly wins over a newer one that matches when resolved.
        Assert.Equal(4, await Registry.RegisterAsync("p", Outer(First)));
        await Registry.ExpectAsync("""{"id":2}""", "POST /subjects/p/versions", new { schema = Outer("\"R\""), references });
        Assert.Equal(4, await Registry.RegisterAsync("p", Outer(First)));

        static string Outer(string type) => $$"""{"type":"record","name":"O","fields":[{"name":"r","type":{{type}} }]}""";
    }

    [Fact]
    public async Task Deletion_is_soft_first_and_references_block_it()
    {
        await Registry.RegisterAsync("r", First);
        await Registry.RegisterAsync("r", Second);
        const string Outer = """{"type":"record","name":"O","fields":[{"name":"r","type":"R"}]}""";
        await Registry.ExpectAsync("422 42201", "POST /subjects/o/versions", new { schema = Outer });
        await Registry.ReadAsync(
            "POST /subjects/o/versions", new { schema = Outer, references = new[] { new { name = "R", subject = "r", version = -1 } } });
        await Registry.ExpectAsync("[3]", "GET /subjects/r/versions/2/referencedby");
        await Registry.ExpectAsync("422 42206", "DELETE /subjects/r");
        await Registry.ExpectAsync("404 40407", "DELETE /subjects/r/versions/1?permanent=true");
        await Registry.ExpectAsync("1", "DELETE /subjects/r/versions/1");
        await Registry.ExpectAsync("404 40406", "DELETE /subjects/r/versions/1");
        await Registry.ExpectAsync("404 40405", "DELETE /subjects/o?permanent=true");
        await Registry.ExpectAsync("[1]", "DELETE /subjects/o");
        await Registry.ExpectAsync("404 40404", "DELETE /subjects/o");
        await Registry.ExpectAsync("""["o"]""", "GET /subjects?deletedOnly=true");
        await Registry.ExpectAsync(First, "GET /schemas/ids/1/schema");
        Assert.Equal(1, await Registry.RegisterAsync("r", First));
        await Registry.ExpectAsync("[2,3]", "DELETE /subjects/r");
        await Registry.ExpectAsync("422 42206", "DELETE /subjects/r?permanent=true");
        await Registry.ExpectAsync("[1]", "DELETE /subjects/o?permanent=true");
        await Registry.ExpectAsync("404 40403", "GET /schemas/ids/3");
        await Registry.ExpectAsync("[1,2,3]", "DELETE /subjects/r?permanent=true");
        await Registry.ExpectAsync("[]", "GET /subjects?deleted=true");
    }

    [Fact]
    public async Task Modes_allow_imports_and_forbid_changes()
    {
        await Registry.RegisterAsync("r", First);
        await Registry.ExpectAsync("422 42205", "POST /subjects/i/versions", new { schema = Second, id = 50 });
        await Registry.ExpectAsync("422 42205", "PUT /mode", new { mode = "IMPORT" });
        await Registry.ExpectAsync("""{"mode":"IMPORT"}""", "PUT /mode/i", new { mode = "import" });
        await Registry.ExpectAsync("""{"id":50}""", "POST /subjects/i/versions", new { schema = Second, id = 50, version = 7 });
        await Registry.ExpectAsync("422 42207", "POST /subjects/i/versions", new { schema = Second, id = 51 });
        await Registry.ExpectAsync("422 42205", "POST /subjects/i/versions", new { schema = Third, id = 1 });
        await Registry.ExpectAsync("[7]", "GET /subjects/i/versions");
        Assert.Equal(51, await Registry.RegisterAsync("s", Third));
        await Registry.ReadAsync("PUT /mode", new { mode = "READONLY_OVERRIDE" });
        await Registry.ExpectAsync("422 42205", "POST /subjects/i/versions", new { schema = Third, id = 51 });
        await Registry.ExpectAsync("422 42205", "DELETE /subjects/r");
        Assert.Equal(1, await Registry.RegisterAsync("r", First));
    }

    [Fact]
    public async Task Contexts_count_their_own_ids_and_an_alias_stands_for_a_subject()
    {
        Assert.Equal((1, 1), (await Registry.RegisterAsync("r", First), await Registry.RegisterAsync(":.test:s", Second)));
        await Registry.ExpectAsync("""[".",".test"]""", "GET /contexts");
        await Registry.ExpectAsync("""[":.test:s"]""", "GET /contexts/.test/subjects");
        await Registry.ExpectAsync(Second, "GET /schemas/ids/1/schema?subject=s");
        await Registry.ExpectAsync(First, "GET /schemas/ids/1/schema");
        await Registry.ReadAsync("PUT /config/other", new { alias = "r" });
        await Registry.ExpectAsync(First, "GET /subjects/other/versions/1/schema");
    }

    [Fact]
    public async Task A_schema_that_is_spelled_differently_is_found_and_metadata_is_inherited()
    {
        await Registry.RegisterAsync("n", """{"type":"string","b":1,"a":2}""");
        var reordered = new { schema = """{"type":"string","a":2,"b":1}""" };
        Assert.Equal(1, (int)(await Registry.ReadAsync("POST /subjects/n", reordered))["id"]!);
        await Registry.ExpectAsync("""{"id":1}""", "POST /subjects/n/versions?normalize=true", reordered);

        await Registry.ReadAsync("PUT /config/r", new { overrideMetadata = new { properties = new { team = "a" } } });
        await Registry.ReadAsync("POST /subjects/r/versions", new { schema = First, metadata = new { properties = new { major = "1" } } });
        Assert.Equal((3, 2), (await Registry.RegisterAsync("r", Second), await Registry.RegisterAsync("r", First)));
        JsonNode found = await Registry.ReadAsync("GET /subjects/r/metadata?key=major&value=1");
        Assert.Equal(
            (2, """{"properties":{"major":"1","team":"a"}}"""), ((int)found["version"]!, JsonSerializer.Serialize(found["metadata"])));
    }
}
