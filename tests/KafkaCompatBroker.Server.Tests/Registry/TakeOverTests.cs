using System.Text.Json.Nodes;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;
using static KafkaCompatBroker.Registry.Tests.RegistryCaller;

namespace KafkaCompatBroker.Registry.Tests;

/// <summary>What users of Confluent's registry, of Karapace and of release 0.2.0 expect.</summary>
public sealed class TakeOverTests
{
    private const string LooseDefault = """{"type":"record","name":"R","fields":[{"name":"a","type":"string","default":null}]}""";

    [Fact]
    public async Task Stored_schemas_are_found_by_their_meaning_and_served_so_that_clients_can_read_them()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        await broker.CreateTopicAsync("_schemas", 1, ("cleanup.policy", "compact"));
        (string Type, string Stored, string Sent, bool IsRewritten)[] schemas =
        [
            ("AVRO", """{"a":1,"b":2,"type":"long"}""", """{"type":"long","b":2,"a":1}""", false),
            ("JSON", """{"maximum":1000.0,"type":"number"}""", """{"type":"number","maximum":1e3}""", false),
            ("AVRO", """{"name":"R","type":"record","fields":[{"name":"a","type":"int","order":"ASCENDING"}]}""",
                AvroRecord("R", "a"), true),
            ("PROTOBUF", "enum E {\n  A = \u22121;\n}\n", "enum E {\n  A = -1;\n}\n", true),
        ];
        foreach ((int index, (string schemaType, string stored, string schema, bool isRewritten)) in schemas.Index())
        {
            StoredSchema version = new($"s{index}", 1, 10 + index, new(new(schemaType, stored, []), null, null));
            await registry.ProduceAsync(
                System.Text.Encoding.UTF8.GetString(RecordKey.Of(version).ToBytes()), version.ToRecordValue().Text());

            Assert.Equal(version.Id, (int)(await registry.ReadAsync($"POST /subjects/s{index}", new { schemaType, schema }))["id"]!);
            await registry.ExpectAsync($$"""{"id":{{version.Id}}}""", $"POST /subjects/s{index}/versions", new { schemaType, schema });
            foreach (string path in (string[])[$"ids/{version.Id}", $"guids/{version.Guid}"])
            {
                Assert.Equal(isRewritten ? schema : stored, (string?)(await registry.ReadAsync($"GET /schemas/{path}"))["schema"]);
            }
        }
    }

    [Fact]
    public async Task A_schema_that_the_last_release_normalized_keeps_its_id_in_a_new_subject()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        await broker.CreateTopicAsync("_schemas", 1, ("cleanup.policy", "compact"));
        (string Type, string Stored, string Sent)[] schemas =
        [
            ("AVRO", """{"name":"n.R","type":"record","fields":[{"name":"a","type":"int","order":"ASCENDING"}]}""", AvroRecord("n.R", "a")),
            ("PROTOBUF", "syntax = \"proto2\";\n\nmessage M {\n  optional double d = 1 [default = 1e3];\n}\n",
                "message M { optional double d = 1 [default = 1e3]; }"),
        ];
        foreach ((int index, (string schemaType, string stored, string schema)) in schemas.Index())
        {
            StoredSchema version = new($"s{index}", 1, 10 + index, new(new(schemaType, stored, []), null, null));
            await registry.ProduceAsync(
                System.Text.Encoding.UTF8.GetString(RecordKey.Of(version).ToBytes()), version.ToRecordValue().Text());
            await registry.ExpectAsync(
                $$"""{"id":{{version.Id}}}""", $"POST /subjects/t{index}/versions?normalize=true", new { schemaType, schema });
        }
    }

    [Fact]
    public async Task A_descriptor_finds_its_text_and_gets_an_id_of_its_own_only_to_keep_its_message_indexes()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        const string Text = "syntax = 'proto3'; message M { map<string, string> tags = 1; message N {} }";
        const string Compiled = "syntax = 'proto3'; message M { repeated TagsEntry tags = 1; "
            + "message TagsEntry { option map_entry = true; string key = 1; string value = 2; } message N {} }";
        var descriptor = new { schemaType = "PROTOBUF", schema = SchemaParser.Parse("PROTOBUF", Compiled).SerializedText };
        await registry.ReadAsync("POST /subjects/m/versions", descriptor with { schema = Text });

        Assert.Equal(1, (int)(await registry.ReadAsync("POST /subjects/m", descriptor))["id"]!);
        await registry.ExpectAsync("""{"id":1}""", "POST /subjects/m/versions?normalize=true", descriptor);
        await registry.ExpectAsync("""{"id":2}""", "POST /subjects/m/versions", descriptor);
    }

    [Fact]
    public void A_look_up_parses_only_versions_with_the_same_fields_and_each_only_once()
    {
        RegistryState state = RegistryState.Empty;
        string[] texts = [AvroRecord("R", "a"), AvroRecord("R", "b"), AvroRecord("R", "a?")];
        foreach ((int index, string text) in texts.Index())
        {
            StoredSchema version = new("s", index + 1, index + 1, new(new(SchemaTypes.Avro, text, []), null, null));
            state = state.Apply(state.Put(RecordKey.Of(version), version.ToRecordValue()), []);
        }

        Catalog catalog = new(state, new(), RegistryConfig.Read(new Dictionary<string, string>()), new());
        SchemaContent sent = new(new(SchemaTypes.Avro, AvroRecord("Other", "a"), []), null, null);

        Assert.Null(Candidate.Parse(catalog, "s", sent, normalizes: true, SchemaOrigin.New).FindVersion(catalog, includesDeleted: false));
        Assert.Equal([true, false, true], state.VersionsOf("s", includesDeleted: false).Select(stored => stored.Fingerprint is not null));
    }

    [Fact]
    public async Task The_level_outlives_a_soft_deletion_and_small_requests_get_Confluents_responses()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        foreach (string path in (string[])["/subjects/s", "/subjects/s/versions/1"])
        {
            await registry.ReadAsync("PUT /config/s", new { compatibility = "FULL" });
            await registry.RegisterAsync("s", LooseDefault);
            await registry.ReadAsync($"DELETE {path}");
            await registry.ExpectAsync("""{"compatibilityLevel":"FULL"}""", "GET /config/s");
            await registry.ReadAsync($"DELETE {path}?permanent=true");
            await registry.ExpectAsync("404 40408", "GET /config/s");
        }

        await registry.RegisterAsync("r", AvroRecord("R", "a"));
        object[] references = [new { name = "R", subject = "r", version = 1 }];
        await registry.ReadAsync("POST /subjects/o/versions", new { schema = """["null","R"]""", references });
        JsonNode resolved = await registry.ReadAsync("GET /subjects/o/versions/1?format=resolved");
        Assert.Equal(($"[\"null\",{AvroRecord("R", "a")}]", null), ((string?)resolved["schema"], resolved["references"]));
        await registry.ExpectAsync("""["o","r"]""", "GET /subjects?limit=0");
        await registry.ExpectAsync("404 40402", "POST /compatibility/subjects/none/versions/1", new { schema = LooseDefault });
        await registry.ExpectAsync("{}", "PUT /config", new { });
    }

    [Fact]
    public async Task Defaults_and_field_names_are_checked_when_that_is_switched_on()
    {
        await using TestBroker broker = await TestBroker.StartAsync(
            Properties(("schema.providers.avro.validate.defaults", "true"), ("schema.validate.fields", "true")));
        using RegistryCaller registry = new(broker);
        var metadata = new { properties = new Dictionary<string, string> { ["confluent:reserved"] = "old, b" } };
        var reserved = new { schema = AvroRecord("R", "a", "b"), metadata };
        var dollars = new { schemaType = "JSON", schema = """{"items":{"properties":{"$$a":{}}}}""" };

        await registry.ExpectAsync("422 42201", "POST /subjects/d/versions", new { schema = LooseDefault });
        await registry.ExpectAsync("409 409", "POST /subjects/r/versions", reserved);
        await registry.ExpectAsync("422 42201", "POST /subjects/j/versions", dollars);
        await registry.ReadAsync("PUT /config", new { validateFields = false });
        await registry.ReadAsync("POST /subjects/r/versions", reserved);
        await registry.ReadAsync("POST /subjects/j/versions", dollars);
    }
}
