namespace KafkaCompatBroker.Schemas.Tests;

public sealed class CodecTests
{
    [Theory]
    [MemberData(nameof(Samples.Types), MemberType = typeof(Samples))]
    public void What_is_shown_can_be_sent_again(string type)
    {
        (string text, string record) = Samples.Of(type);
        ParsedSchema schema = SchemaParser.Parse(type, text);
        byte[] payload = schema.Encode(record, JsonStyle.Readable);

        Assert.Equal(record, schema.Decode(payload, JsonStyle.Readable));
        Assert.Equal(payload, schema.Encode(schema.Decode(payload, JsonStyle.Standard), JsonStyle.Standard));
    }

    [Theory]
    [InlineData(SchemaTypes.Avro, "-12.50", "0.125", "'total' must be a number with at most 9 digits, 2 of them after the point")]
    [InlineData(SchemaTypes.Avro, "PAID", "LOST", "'status' must be one of NEW, PAID")]
    [InlineData(SchemaTypes.Avro, "0.1", "true", "'tags.k[1]' must be of type [string, float], not true")]
    [InlineData(SchemaTypes.Avro, "next", "nxet", "has no field 'nxet'")]
    [InlineData(SchemaTypes.Protobuf, "4294967295", "4294967296", "'counts' must be an integer that fits in fixed32")]
    [InlineData(SchemaTypes.Protobuf, "\"token\"", "\"cash\":{},\"token\"", "only one of 'cash' and 'token'")]
    [InlineData(SchemaTypes.Json, "8", "0", "'next.id' is 0, and its minimum is 1")]
    [InlineData(SchemaTypes.Json, "x-a", "y", "'y' is not allowed")]
    public void A_record_that_does_not_match_is_refused_with_its_field(string type, string part, string replacement, string message)
    {
        (string text, string record) = Samples.Of(type);

        Assert.Contains(message, Assert.Throws<InvalidPayloadException>(
            () => SchemaParser.Parse(type, text).Encode(record.Replace(part, replacement), JsonStyle.Readable)).Message);
    }

    [Theory]
    [InlineData("000000010203", 258)]
    [InlineData("0100000102", null)]
    [InlineData("0000000000", null)]
    [InlineData("00000001", null)]
    public void A_frame_has_a_zero_byte_and_a_positive_id(string hex, int? expected) =>
        Assert.Equal(expected, WireFormat.TryReadSchemaId(Convert.FromHexString(hex), out int id) ? id : null);
}
