namespace KafkaCompatBroker.Schemas.Tests;

public sealed class FuzzTests
{
    [Theory]
    [MemberData(nameof(Samples.Types), MemberType = typeof(Samples))]
    public void Fuzz_schemas(string type)
    {
        (string schema, string record) = Samples.Of(type);
        ParsedSchema sample = SchemaParser.Parse(type, schema);
        string[] texts = type == SchemaTypes.Protobuf ? [schema, Samples.Proto2, EditionTests.Of2023] : [schema];
        Fuzz.Text(texts, text => Accepts(sample, record, text));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public void Fuzz_descriptors()
    {
        string[] texts = [Samples.Protobuf, Samples.Proto2, EditionTests.Of2023, EditionTests.Of2024];
        ParsedSchema[] samples = [.. texts.Select(text => SchemaParser.Parse("PROTOBUF", text))];
        Fuzz.Bytes(
            [.. samples.Select(static sample => Convert.FromBase64String(sample.SerializedText))],
            bytes => Accepts(samples[0], Samples.ProtobufRecord, Convert.ToBase64String(bytes)));
    }

    [Theory]
    [MemberData(nameof(Samples.Types), MemberType = typeof(Samples))]
    public void Fuzz_payloads(string type)
    {
        ParsedSchema schema = SchemaParser.Parse(type, Samples.Of(type).Schema);
        Fuzz.Bytes([schema.Encode(Samples.Of(type).Record, JsonStyle.Readable)], bytes => Fuzz.RunsWithout<InvalidPayloadException>(
            () => System.Text.Json.JsonDocument.Parse(schema.Decode(bytes, JsonStyle.Readable, 100_000), new() { MaxDepth = 500 })
                .Dispose()));
    }

    [Theory]
    [MemberData(nameof(Samples.Types), MemberType = typeof(Samples))]
    public void Fuzz_records_to_send(string type)
    {
        ParsedSchema schema = SchemaParser.Parse(type, Samples.Of(type).Schema);
        Fuzz.Text([Samples.Of(type).Record], json =>
        {
            byte[] payload = [];
            return Fuzz.RunsWithout<InvalidPayloadException>(() => payload = schema.Encode(json, JsonStyle.Readable))
                && schema.Decode(payload, JsonStyle.Standard) != "";
        });
    }

    /// <summary>A registry stores the printed texts, so each of them must parse again and print the same.</summary>
    private static bool Accepts(ParsedSchema sample, string record, string text)
    {
        ParsedSchema schema = sample;
        if (!Fuzz.RunsWithout<InvalidSchemaException>(() => schema = SchemaParser.Parse(sample.Type, text))) return false;
        ParsedSchema again = SchemaParser.Parse(sample.Type, schema.CanonicalText);
        Assert.Equal(schema.CanonicalText, again.CanonicalText);
        Assert.Equal(schema.NormalizedText, SchemaParser.Parse(sample.Type, schema.NormalizedText).NormalizedText);
        Assert.Equal(
            SchemaOutline.Of(new(sample.Type, schema.NormalizedText, [])), SchemaOutline.Of(new(sample.Type, schema.CanonicalText, [])));
        Assert.Empty(again.CompareWith(schema, CompatibilityDirection.Full));
        schema.CompareWith(sample, CompatibilityDirection.Full);
        Fuzz.RunsWithout<InvalidPayloadException>(() => schema.Decode(schema.Encode(record, JsonStyle.Readable), JsonStyle.Readable));
        return true;
    }
}
