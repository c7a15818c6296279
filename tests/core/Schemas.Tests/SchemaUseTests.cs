using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Schemas.Tests;

/// <summary>The places and forms in which Confluent's serializers name a schema.</summary>
public sealed class SchemaUseTests
{
    private const string GuidText = "00010203-0405-0607-0809-0a0b0c0d0e0f";
    private const string GuidFrame = "01000102030405060708090A0B0C0D0E0F";

    /// <summary>The other field of the record has another schema in its header, which must not count.</summary>
    [Theory]
    [InlineData(null, "0000000007AA", "Schema id 7", "")]
    [InlineData("0000000007", "AA", "Schema id 7", "")]
    [InlineData("00000000070204", "AA", "Schema id 7", "0204")]
    [InlineData(GuidFrame, "AA", $"Schema {GuidText}", "")]
    [InlineData($"{GuidFrame}0204", "AA", $"Schema {GuidText}", "0204")]
    public void What_is_read_from_a_record_is_written_in_the_same_place_and_form(string? header, string field, string name, string indexes)
    {
        foreach (bool isKey in (bool[])[true, false])
        {
            (string own, string other) = isKey ? ("key", "value") : ("value", "key");
            byte[] bytes = Convert.FromHexString(field);
            List<RecordHeader> headers = header is null ? [] : [new($"__{own}_schema_id", Convert.FromHexString(header))];
            headers.Add(new($"__{other}_schema_id", WireFormat.Frame(9, [])));
            RecordBatchBuilder builder = new(new RecordBatchOptions());
            builder.Append(1_000, isKey ? bytes : null, isKey ? null : bytes, [.. headers]);
            RecordBatchView.TryRead(builder.Build(), out RecordBatchView batch);
            using RecordReader records = new(batch);
            Assert.True(records.MoveNext());

            SchemaUse use = SchemaUse.Of(records.Current, isKey, out ReadOnlySpan<byte> read, out ReadOnlySpan<byte> body)!.Value;

            Assert.Equal((name, indexes, "AA"), ($"{use}", Convert.ToHexString(read), Convert.ToHexString(body)));
            Assert.Equal((header is not null, $"__{own}_schema_id", $"t-{own}"), (use.IsInHeader, use.HeaderName, use.SubjectIn("t")));
            Assert.Equal(header ?? field, Convert.ToHexString(use.Frame(use.IsInHeader ? read : body)));
            Assert.Null(SchemaUse.Of(records.Current, !isKey, out _, out _));
        }
    }

    [Theory]
    [InlineData(SchemaTypes.Protobuf, true, "", "00AA")]
    [InlineData(SchemaTypes.Protobuf, true, "0204", "0204AA")]
    [InlineData(SchemaTypes.Protobuf, false, "", "AA")]
    [InlineData(SchemaTypes.Avro, true, "", "AA")]
    public void A_header_without_indexes_means_the_first_message_of_Protobuf(string type, bool isInHeader, string indexes, string payload)
    {
        string text = type == SchemaTypes.Avro ? "\"int\"" : """syntax = "proto3"; message A {}""";
        ParsedSchema schema = SchemaParser.Parse(new(type, text, []), static _ => null, SchemaOrigin.Stored);
        SchemaUse use = new(1, IsKey: false) { IsInHeader = isInHeader };

        Assert.Equal(payload, Convert.ToHexString(use.Payload(schema, Convert.FromHexString(indexes), [0xAA])));
    }
}
