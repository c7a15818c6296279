using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.WebConsole.Records;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class ReadableRecordTests
{
    private const string Value =
        """{"name":"M\u00FCller \uD83D\uDE00","path":"a\\u0041","id":9007199254740993,"a b":[{"price":1.50}],"paid":true,"none":null}""";

    [Theory]
    [InlineData("0000002a", "Int32", "42")]
    [InlineData("ffffffffffffffff", "Int64", "-1")]
    [InlineData("400921fb54442d18", "Double", "3.141592653589793")]
    [InlineData("123e4567e89b42d3a456426614174000", "UUID", "123e4567-e89b-42d3-a456-426614174000")]
    [InlineData("61626364", "Text", "abcd")]
    [InlineData("00ff01", "Hex", null)]
    public void Bytes_without_a_schema_are_guessed(string hex, string format, string? text) =>
        Assert.Equal(new(format, text), ReadableText.Guess(Convert.FromHexString(hex)));

    [Theory]
    [InlineData("müller 😀", true)]
    [InlineData("\"paid\": true,\n  \"none\"", true)]
    [InlineData("00 00 2a", true)]
    [InlineData("42", true)]
    [InlineData("\"aA\"", false)]
    public void A_search_finds_what_is_shown(string text, bool isFound) => Assert.Equal(isFound, Matches(text, ""));

    [Theory]
    [InlineData("value.id == 9007199254740993", true)]
    [InlineData("value.id == 9007199254740992", false)]
    [InlineData("value[\"a b\"][0].price == 1.5 && value.paid == true", true)]
    [InlineData("value['a b'][1].price < 2", false)]
    [InlineData("value.none == null and value.missing.deeper == null", true)]
    [InlineData("value.name contains \"MÜLLER\"", true)]
    [InlineData("value.name > 1", false)]
    [InlineData("key < 5", false)]
    [InlineData("key == 1 && offset == 0 || header.trace.id == 'x'", true)]
    [InlineData("key == 42 && header.other != null", false)]
    public void A_filter_compares_fields(string filter, bool holds) => Assert.Equal(holds, Matches("", filter));

    [Fact]
    public void Fuzzed_filters_are_evaluated_or_refused() => Fuzz.Text(
        ["value[\"a b\"][0].price >= 1.5e0 && key != null || header.trace.id contains 'x' or value.name == \"M\\u00FC\""],
        static filter => Fuzz.RunsWithout<RefusedCallException>(() => Matches("", filter)));

    [Fact]
    public async Task Records_are_decoded_only_for_a_user_who_may_read_the_schemas()
    {
        await using TestBroker broker =
            await SecuredBroker.StartAsync(Browser.Endpoint, ("schema.registry.listeners", "http://127.0.0.1:0"));
        await broker.CreateTopicAsync("orders");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Topic, "orders");
        await broker.AllowAsync("User:root", AclOperation.All, AclResourceType.Topic, "*");
        using Browser root = new(broker), ann = new(broker);
        Assert.Equal((200, 200), (await root.LogInAsync("root"), await ann.LogInAsync("ann")));
        var schema = new { subject = "orders-value", schemaType = "AVRO", schema = "\"int\""u8.ToArray() };
        await UntilAsync(async () => await root.StatusAsync("subjects/register", schema) == 200);
        await root.CallAsync("records/send", new { topic = "orders", value = "7"u8.ToArray(), valueSubject = "orders-value" });

        var first = new { topic = "orders", partition = 0, offset = 0 };
        Assert.Equal("7", (string?)(await root.CallAsync("record", first))["decodedValue"]!["text"]);
        Assert.Contains("Read on topic _schemas", (string?)(await ann.CallAsync("record", first))["decodedValue"]!["problem"]);
        Assert.Equal((403, 403), (await ann.StatusAsync("subjects"), await ann.StatusAsync("subjects/register", schema)));
    }

    [Theory]
    [InlineData("PROTOBUF", "syntax = \"proto3\"; message A { int32 a = 1; } message B { string name = 1; }", "B", "Protobuf")]
    [InlineData("JSON", """{"required":["name"]}""", null, "JSON")]
    public async Task A_record_is_sent_and_found_with_its_schema(string schemaType, string schema, string? valueMessage, string format)
    {
        await using TestBroker broker =
            await TestBroker.StartAsync(Browser.Properties(("schema.registry.listeners", "http://127.0.0.1:0")));
        await broker.CreateTopicAsync("orders");
        using Browser browser = new(broker);
        var registration = new { subject = "s", schemaType, schema = Encoding.UTF8.GetBytes(schema) };
        await UntilAsync(async () => await browser.StatusAsync("subjects/register", registration) == 200);
        const string Json = """{"name":"Müller"}""";
        await browser.CallAsync(
            "records/send", new { topic = "orders", value = Encoding.UTF8.GetBytes(Json), valueSubject = "s", valueMessage });
        JsonNode found = await UntilAsync(
            () => browser.CallAsync("records", new { topic = "orders", where = "value.name == 'Müller'" }),
            static step => step["records"]!.AsArray().Count == 1);
        JsonNode decoded = found["records"]![0]!["decodedValue"]!;
        Assert.Equal((format, Json), ((string?)decoded["format"], (string?)decoded["text"]));
    }

    [Fact]
    public async Task A_record_is_decoded_in_its_context_with_the_rights_on_its_subject_and_calls_are_audited()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            Browser.Endpoint, ("schema.registry.listeners", "http://127.0.0.1:0"), ("audit.log.file", "{directory}/audit.log"));
        await broker.CreateTopicAsync("orders");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Topic, "_schemas/:.a:orders-value");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Topic, "orders");
        using Browser root = new(broker), ann = new(broker);
        Assert.Equal((200, 200), (await root.LogInAsync("root"), await ann.LogInAsync("ann")));
        await RegisterAsync("other", "\"string\"");
        await RegisterAsync(":.a:orders-value", """{"type":"enum","name":"E","symbols":["X"]}""");
        await RegisterAsync(
            ":.a:named", """{"type":"array","items":"E"}""", new { name = "E", subject = "orders-value", version = 1 });
        await root.CallAsync("records/send", new { topic = "orders", value = "\"X\""u8.ToArray(), valueSubject = ":.a:orders-value" });
        await root.CallAsync("records/send", new { topic = "orders", value = "[]"u8.ToArray(), valueSubject = ":.a:named" });

        Assert.Equal(["\"X\"", "[]"], await DecodeAsync(root));
        Assert.Equal(["\"X\"", null], await DecodeAsync(ann));
        Assert.Equal(403, await ann.StatusAsync("topics/delete", new { topic = "orders" }));
        await broker.Server.StopAsync();
        string audit = await File.ReadAllTextAsync(Path.Combine(broker.Directory, "audit.log"));
        Assert.Matches("User:root.*\"HTTP\".*register-schema.*subject::.a:named.*success", audit);
        Assert.Matches("User:root.*\"HTTP\".*call:records/send.*success", audit);
        Assert.Matches("User:ann.*\"HTTP\".*call:topics/delete.*denied", audit);

        Task RegisterAsync(string subject, string text, params object[] references) => UntilAsync(async () => await root.StatusAsync(
            "subjects/register", new { subject, schemaType = "AVRO", schema = Encoding.UTF8.GetBytes(text), references }) == 200);

        static async Task<IEnumerable<string?>> DecodeAsync(Browser browser) =>
            (await browser.CallAsync("records", new { topic = "orders", from = "oldest" }))["records"]!.AsArray()
            .Select(static record => (string?)record!["decodedValue"]!["text"]);
    }

    [Fact]
    public async Task A_page_decodes_only_what_it_shows_and_a_search_ends_its_step_inside_a_batch()
    {
        await using TestBroker broker =
            await TestBroker.StartAsync(Browser.Properties(("schema.registry.listeners", "http://127.0.0.1:0")));
        await broker.CreateTopicAsync("events");
        using Browser browser = new(broker);
        var registration = new { subject = "s", schemaType = "AVRO", schema = """{"type":"array","items":"null"}"""u8.ToArray() };
        await UntilAsync(async () => await browser.StatusAsync("subjects/register", registration) == 200);

        // Each record announces billions of nulls.
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        for (int count = 0; count < 5_000; count++) batch.Append(0, null, Convert.FromHexString("0000000001808080808001"));
        await broker.AppendAsync("events", batch.Build());

        JsonNode listed = (await browser.CallAsync("records", new { topic = "events" }))["records"]![0]!;
        Assert.StartsWith("[null,null,", (string?)listed["decodedValue"]!["text"]);
        Assert.True((bool)listed["isCut"]!);
        foreach (string from in (string[])["oldest", "newest"])
        {
            Assert.InRange((long)(await browser.CallAsync("records", new { topic = "events", from, text = "anna" }))["left"]!, 1, 4_999);
        }
    }

    private static bool Matches(string text, string filter)
    {
        RecordBatchBuilder builder = new(new RecordBatchOptions());
        builder.Append(0, [0, 0, 0, 42], Encoding.UTF8.GetBytes(Value), [new("trace.id", "x"u8.ToArray())]);
        RecordBatchView.TryRead(builder.Build(), out RecordBatchView batch);
        using RecordReader records = new(batch);
        records.MoveNext();
        RecordDecoder decoder = new("topic", null, CancellationToken.None);
        return new TextFilter(text).Matches(records.Current, decoder) && new FieldFilter(filter).Matches(records.Current, decoder);
    }
}
