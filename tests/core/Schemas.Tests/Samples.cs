namespace KafkaCompatBroker.Schemas.Tests;

/// <summary>One schema of each format that uses most of its features, and a record in the readable style.</summary>
internal static class Samples
{
    public const string Avro = """
        {"type":"record","name":"shop.Order","aliases":["Purchase"],"doc":"An order","fields":[
          {"name":"id","type":{"type":"fixed","name":"Id","size":16,"logicalType":"uuid"}},
          {"name":"total","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
          {"name":"day","type":{"type":"int","logicalType":"date"},"default":0},
          {"name":"at","type":["null",{"type":"long","logicalType":"timestamp-micros"}],"default":null},
          {"name":"time","type":{"type":"int","logicalType":"time-millis"}},
          {"name":"status","type":{"type":"enum","name":"Status","symbols":["NEW","PAID"],"default":"NEW"}},
          {"name":"tags","type":{"type":"map","values":{"type":"array","items":["string","float"]}},"default":{"a":["b"]}},
          {"name":"next","type":["null","Order"],"default":null,"order":"ignore"}]}
        """;

    public const string AvroRecord = """{"id":"00112233-4455-6677-8899-aabbccddeeff","total":-12.50,"day":"2024-02-29","""
        + """ "at":"1969-12-31T23:59:59.999999Z","time":"08:00:01.500","status":"PAID","tags":{"k":["Müller😀",0.1]},"next":null}""";

    public const string Protobuf = """
        syntax = "proto3";
        package shop; /* A comment. */
        import "google/protobuf/any.proto"; import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto";
        import "google/protobuf/field_mask.proto"; import "confluent/meta.proto"; import "google/type/money.proto";
        option java_package = "com.\x73hop";
        message Order {
          reserved 20 to max; reserved "old";
          sint64 order_id = 1 [(confluent.field_meta) = { doc: "The id", tags: ["a", "b"], params: [{ key: "k", value: "v" }] }];
          map<int32, Line> lines = 2;
          oneof payment { bytes token = 3; google.type.Money cash = 4; }
          optional Status status = 5 [deprecated = true, (unknown).x = -1.5e3];
          repeated fixed32 counts = 6;
          google.protobuf.Timestamp at = 7; google.protobuf.Any extra = 8; google.protobuf.Value free = 9;
          google.protobuf.FieldMask mask = 10;
          message Line { float price = 1; }
          enum Status { option allow_alias = true; NEW = 0; OPEN = 0; LOST = -0x2; }
        }
        service Shop { rpc Place (stream Order) returns (Order.Line) { option deprecated = true; } }
        """;

    public const string ProtobufRecord = """{"order_id":"-9223372036854775808","lines":{"-1":{"price":0.1}},"token":"AP8=","""
        + """ "status":"LOST","counts":[4294967295,0],"at":"1969-12-31T23:59:59.500Z","extra":{"@type":"x/shop.Order.Line","price":1.0},"""
        + """ "free":{"a":[null,true]},"mask":"orderId,at"}""";

    public const string Proto2 = """
        message Old {
          required int32 id = 1 [default = 0x10]; optional bytes raw = 2 [default = "\001\377"];
          repeated group Item = 3 { optional string name = 4 [default = "ü\n"]; }
          repeated int32 packed = 5 [packed = true]; extensions 100 to 199;
        }
        extend Old { optional double more = 100 [default = -inf]; }
        """;

    public const string Json = """
        {"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"https://shop.example/order","title":"Order","type":"object",
         "properties":{"id":{"type":"integer","minimum":1,"multipleOf":0.5},"next":{"oneOf":[{"type":"null"},{"$ref":"#"}]},
           "tags":{"type":"array","prefixItems":[{"$ref":"#tag"}],"items":{"enum":["a",1.0]},"uniqueItems":true,"contains":{"const":1}}},
         "patternProperties":{"^x-":{"not":{"type":"null"}}},"required":["id"],"dependentRequired":{"next":["tags"]},
         "if":{"required":["x-a"]},"then":{"maxProperties":9},"unevaluatedProperties":false,
         "$defs":{"tag":{"$anchor":"tag","type":"string","maxLength":6}}}
        """;

    public const string JsonRecord = """{"id":7,"next":{"id":8},"tags":["Müller",1],"x-a":1.50}""";

    public static TheoryData<string> Types => [.. SchemaParser.Types];

    public static (string Schema, string Record) Of(string type) => type switch
    {
        SchemaTypes.Avro => (Avro, AvroRecord.Replace(" ", "", StringComparison.Ordinal)),
        SchemaTypes.Protobuf => (Protobuf, ProtobufRecord.Replace(" ", "", StringComparison.Ordinal)),
        _ => (Json, JsonRecord),
    };

    /// <summary>Parses a schema in which apostrophes stand for quotes.</summary>
    public static ParsedSchema Parse(string type, string text, params (string Name, string Text)[] references) => SchemaParser.Parse(
        new SchemaSource(
            type, Quoted(text), [.. references.Select(static (reference, index) => new SchemaReference(reference.Name, "s", index))]),
        reference => new SchemaSource(type, Quoted(references[reference.Version].Text), []),
        SchemaOrigin.New);

    public static string Quoted(string text) => text.Replace('\'', '"');

    public static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));
}
