using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace KafkaCompatBroker.Schemas.Tests;

/// <summary>The descriptors and records are those of a protoc that knows both editions. Debian's does not.</summary>
public sealed class EditionTests
{
    public const string Of2023 = """
        edition = "2023";
        package shop;
        import "google/protobuf/cpp_features.proto";
        option features.field_presence = IMPLICIT;
        message Order {
          reserved old;
          int32 id = 1 [features.field_presence = LEGACY_REQUIRED];
          string note = 2 [features.(pb.cpp).string_type = VIEW];
          int32 count = 3 [features = { field_presence: EXPLICIT }, default = -1];
          repeated int32 packed = 4;
          repeated int32 expanded = 5 [features.repeated_field_encoding = EXPANDED];
          Line line = 6 [features.message_encoding = DELIMITED];
          map<string, Line> lines = 7;
          message Line { float price = 1 [features.field_presence = EXPLICIT, default = 1e3]; }
          enum State { option features.enum_type = CLOSED; OPEN = 1; }
        }
        """;

    public const string Of2024 = """
        edition = "2024";
        import option "google/protobuf/java_features.proto";
        option features.message_encoding = DELIMITED;
        option features.default_symbol_visibility = LOCAL_ALL;
        export message Order {
          Order next = 1 [debug_redact = true];
          map<int32, Order> all = 2;
          local enum State { STATE_NEW = 0; }
        }
        """;

    private const string Descriptor2023 = """
        CgdhLnByb3RvEgRzaG9wGiJnb29nbGUvcHJvdG9idWYvY3BwX2ZlYXR1cmVzLnByb3RvIogDCgVPcmRlchIVCgJpZBgBIAEoBUIFqgECCANSAmlkEhwKBG5vdGUYAiAB
        KAlCCKoBBcI+AhABUgRub3RlEh8KBWNvdW50GAMgASgFOgItMUIFqgECCAFSBWNvdW50EhYKBnBhY2tlZBgEIAMoBVIGcGFja2VkEiEKCGV4cGFuZGVkGAUgAygFQgWq
        AQIYAlIIZXhwYW5kZWQSKwoEbGluZRgGIAEoCzIQLnNob3AuT3JkZXIuTGluZUIFqgECKAJSBGxpbmUSLAoFbGluZXMYByADKAsyFi5zaG9wLk9yZGVyLkxpbmVzRW50
        cnlSBWxpbmVzGkoKCkxpbmVzRW50cnkSEAoDa2V5GAEgASgJUgNrZXkSJgoFdmFsdWUYAiABKAsyEC5zaG9wLk9yZGVyLkxpbmVSBXZhbHVlOgI4ARopCgRMaW5lEiEK
        BXByaWNlGAEgASgCOgQxMDAwQgWqAQIIAVIFcHJpY2UiFwoFU3RhdGUSCAoET1BFThABGgQ6AhACUgNvbGRCBZIDAggCYghlZGl0aW9uc3DoBw==
        """;

    private const string Descriptor2024 = """
        CgdiLnByb3RvIqcBCgVPcmRlchIfCgRuZXh0GAEgASgLMgYuT3JkZXJCA4ABAVIEbmV4dBIhCgNhbGwYAiADKAsyDy5PcmRlci5BbGxFbnRyeVIDYWxsGj4KCEFsbEVu
        dHJ5EhAKA2tleRgBIAEoBVIDa2V5EhwKBXZhbHVlGAIgASgLMgYuT3JkZXJSBXZhbHVlOgI4ASIYCgVTdGF0ZRINCglTVEFURV9ORVcQADABWAJCBZIDAigCYghlZGl0
        aW9uc3DpB3ojZ29vZ2xlL3Byb3RvYnVmL2phdmFfZmVhdHVyZXMucHJvdG8=
        """;

    [Theory]
    [InlineData(Of2023, Descriptor2023)]
    [InlineData(Of2024, Descriptor2024)]
    public void A_text_and_its_descriptor_are_one_schema(string text, string descriptor)
    {
        (ParsedSchema fromText, ParsedSchema fromDescriptor) = (Parse(text), Parse(descriptor));

        Assert.Equal(fromText.Fingerprint, fromDescriptor.Fingerprint);
        Assert.Equal(fromText.NormalizedText, Parse(fromText.SerializedText).NormalizedText);
        Assert.Equal(fromText.NormalizedText, Parse(fromText.NormalizedText).NormalizedText);
        Assert.Equal(SchemaOutline.Of(new("PROTOBUF", text, [])), SchemaOutline.Of(new("PROTOBUF", descriptor, [])));
        Assert.Empty(fromText.CompareWith(fromDescriptor, CompatibilityDirection.Full));
    }

    [Fact]
    public void The_descriptor_of_a_text_is_that_of_protoc()
    {
        FileDescriptorProto expected = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(Descriptor2024));
        expected.Name = "default";
        ParsedSchema schema = Parse(Of2024.Replace("option features.default_symbol_visibility = LOCAL_ALL;", ""));

        Assert.Equal(expected, FileDescriptorProto.Parser.ParseFrom(ByteString.FromBase64(schema.SerializedText)));
    }

    [Theory]
    [InlineData(
        Of2023,
        """{"id":0,"note":"","count":0,"packed":[1,2],"expanded":[3,4],"line":{"price":1.0},"lines":{}}""",
        "080018002202010228032804330D0000803F34")]
    [InlineData(Of2024, """{"next":{"all":{}},"all":{"1":{"all":{}}}}""", "0B0C120408011200")]
    public void Features_decide_how_a_record_is_written(string text, string json, string hex)
    {
        ParsedSchema schema = Parse(text);

        Assert.Equal($"00{hex}", Convert.ToHexString(schema.Encode(json, JsonStyle.Standard)));
        Assert.Equal(json, schema.Decode(Convert.FromHexString($"00{hex}"), JsonStyle.Standard));
    }

    [Fact]
    public void The_features_of_a_referenced_descriptor_count()
    {
        ParsedSchema schema = Samples.Parse(
            SchemaTypes.Protobuf, "syntax = 'proto3'; import 'b.proto'; message M { Order o = 1; }", ("b.proto", Descriptor2024));

        Assert.Equal("000A020B0C", Convert.ToHexString(schema.Encode("""{"o":{"next":{}}}""", JsonStyle.Standard)));
    }

    [Theory]
    [InlineData("M a = 1;", null)]
    [InlineData("M a = 1 [features.message_encoding = DELIMITED];", "FIELD_KIND_CHANGED")]
    [InlineData("M a = 1 [features.field_presence = LEGACY_REQUIRED];", "REQUIRED_FIELD_ADDED")]
    public void A_file_can_move_from_proto3_to_an_edition(string field, string? errorType) => Assert.Equal(
        errorType,
        Parse($"edition = '2023'; message M {{ {field} }}")
            .CompareWith(Parse("syntax = 'proto3'; message M { M a = 1; }"), CompatibilityDirection.Backward).SingleOrDefault()?.ErrorType);

    [Theory]
    [InlineData("edition = '2099';", "must be \"2023\" or \"2024\"")]
    [InlineData("edition = '2023'; message M { optional int32 a = 1; }", "Use the feature field_presence")]
    [InlineData("edition = '2023'; option features.enum_type = AJAR;", "one of OPEN, CLOSED")]
    [InlineData("edition = '2023'; enum E { A = 1; }", "must be 0")]
    [InlineData("edition = '2023'; export message M {}", "found 'export'")]
    public void An_invalid_file_is_refused(string text, string message) =>
        Assert.Contains(message, Assert.Throws<InvalidSchemaException>(() => Parse(text)).Message);

    private static ParsedSchema Parse(string text) => SchemaParser.Parse(SchemaTypes.Protobuf, text);
}
