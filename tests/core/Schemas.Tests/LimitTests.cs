using static KafkaCompatBroker.Schemas.Tests.Samples;

namespace KafkaCompatBroker.Schemas.Tests;

public sealed class LimitTests
{
    [Theory]
    [InlineData(SchemaTypes.Avro, "", "[", "")]
    [InlineData(SchemaTypes.Avro, "", "{'type':'array','items':", "}")]
    [InlineData(SchemaTypes.Json, "", "{'not':", "}")]
    [InlineData(SchemaTypes.Protobuf, "", "message M {", "}")]
    [InlineData(SchemaTypes.Protobuf, "option (a) = ", "{a:", "}")]
    public void Deep_nesting_is_refused(string type, string start, string open, string close) => Assert.All(
        (int[])[150, 20_000],
        depth => Assert.Throws<InvalidSchemaException>(
            () => Parse(type, start + Repeat(open, depth) + (type == SchemaTypes.Avro ? "'int'" : "{}") + Repeat(close, depth))));

    [Fact]
    public void A_long_text_is_too_large() => Assert.True(
        Assert.Throws<InvalidSchemaException>(() => Parse(SchemaTypes.Json, "{}".PadRight(SchemaLimits.TextLength + 1))).IsTooLarge);

    [Fact]
    public void A_schema_whose_printed_text_could_not_be_parsed_again_is_too_large()
    {
        string fields = string.Concat(Enumerable.Range(1, 18_000).Select(static index => $"M f{index} = {index};"));
        string text = $"syntax = 'proto3'; package {Repeat("n", 480)}; message M {{ {fields} }}";

        Assert.True(Assert.Throws<InvalidSchemaException>(() => Parse(SchemaTypes.Protobuf, text)).IsTooLarge);
    }

    [Theory]
    [InlineData("{'type':'string'}")]
    [InlineData("{'const':1}")]
    public void A_long_chain_of_references_fits_in_half_the_stack_of_a_thread_on_Windows(string writer)
    {
        string reader = $"{{'$ref':'#/$defs/0','$defs':{{{Chain(1000)}'1000':{{}}}}}}";
        IReadOnlyList<Incompatibility> found = [];
        Thread thread = new(
            () => found = Parse(SchemaTypes.Json, reader)
                .CompareWith(Parse(SchemaTypes.Json, writer), CompatibilityDirection.Backward),
            maxStackSize: 512 * 1024);
        thread.Start();
        thread.Join();

        Assert.Equal("TOO_COMPLEX", Assert.Single(found).ErrorType);

        static string Chain(int count) =>
            string.Concat(Enumerable.Range(0, count).Select(static index => $"'{index}':{{'anyOf':[{{'$ref':'#/$defs/{index + 1}'}}]}},"));
    }

    [Theory]
    [InlineData(1, "levels deep")]
    [InlineData(2000, "direct and indirect references")]
    public void Endless_references_are_refused(int width, string message)
    {
        int names = 0;

        Assert.Contains(
            message, Assert.Throws<InvalidSchemaException>(() => SchemaParser.Parse(Next(), _ => Next(), SchemaOrigin.New)).Message);

        SchemaSource Next() =>
            new(SchemaTypes.Json, "{}", [.. Enumerable.Range(0, width).Select(_ => new SchemaReference($"{names++}", "s", 1))]);
    }

    [Fact]
    public void A_long_chain_of_named_types_is_too_complex_to_compare()
    {
        IEnumerable<string> types = Enumerable.Range(1, 5000)
            .Select(static index => $"{{'type':'record','name':'R{index}','fields':[{{'name':'f','type':'R{index - 1}'}}]}}");
        string chain = $"[{{'type':'fixed','name':'R0','size':1}},{string.Join(',', types)}]";
        ParsedSchema schema = Parse(SchemaTypes.Avro, "{'type':'array','items':'R5000'}", ("chain", chain));

        Assert.Equal("TOO_COMPLEX", Assert.Single(schema.CompareWith(schema, CompatibilityDirection.Backward)).ErrorType);
        Assert.Throws<InvalidSchemaException>(() => schema.ResolvedText);
    }

    [Theory]
    [InlineData("{'allOf':[{'$ref':'#'}]}", "{}")]
    [InlineData("{'maxLength':2}", "{'anyOf':[{'maxLength':1},{'maxLength':2}]}")]
    public void Loops_and_combinations_are_too_complex_to_compare(string newer, string last)
    {
        ParsedSchema older = Parse(SchemaTypes.Json, $"{{'allOf':[{Repeat("{'anyOf':[{},{}]},", 40)}{last}]}}");

        Assert.Equal(
            "TOO_COMPLEX", Assert.Single(Parse(SchemaTypes.Json, newer).CompareWith(older, CompatibilityDirection.Backward)).ErrorType);
    }

    [Theory]
    [InlineData("{'$ref':'#'}", "too many alternatives or levels")]
    [InlineData("{'pattern':'^(a+)+$'}", "must match the pattern")]
    [InlineData("{'pattern':'^(?=(a|aa)+b)(a+)+$'}", "takes too long")]
    public void Validation_ends(string schema, string message) => Assert.Contains(message, Assert.Throws<InvalidPayloadException>(
        () => Parse(SchemaTypes.Json, schema).Encode($"\"{Repeat("a", 100)}!\"", JsonStyle.Standard)).Message);

    [Theory]
    [InlineData("{'type':'array','items':'null'}", "FEFFFFFFFFFFFFFF7F", "longer than 1000 characters")]
    [InlineData("'string'", "FEFFFFFF0F", "is cut off")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'r','type':'R'}]}", "", "more than 100 levels")]
    [InlineData("'int'", "0202", "1 bytes follow")]
    public void A_few_bytes_cannot_take_much_memory_or_stack(string schema, string hex, string message) =>
        Assert.Contains(message, Assert.Throws<InvalidPayloadException>(
            () => Parse(SchemaTypes.Avro, schema).Decode(Convert.FromHexString(hex), JsonStyle.Readable, lengthMax: 1000)).Message);
}
