using Google.Protobuf.Reflection;
using KafkaCompatBroker.Schemas.Protobuf.Text;

namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>The names and numbers of the options that came with editions, which the host's Google.Protobuf may not have.</summary>
internal static class EditionOptions
{
    private const string Additions = """
        syntax = 'proto2';
        message FileOptions { optional FeatureSet features = 50; }
        message MessageOptions { optional bool deprecated_legacy_json_field_conflicts = 11; optional FeatureSet features = 12; }
        message FieldOptions {
          optional bool unverified_lazy = 15; optional bool debug_redact = 16; optional Retention retention = 17;
          repeated Target targets = 19; optional FeatureSet features = 21;
        }
        message OneofOptions { optional FeatureSet features = 1; }
        message EnumOptions { optional bool deprecated_legacy_json_field_conflicts = 6; optional FeatureSet features = 7; }
        message EnumValueOptions { optional FeatureSet features = 2; optional bool debug_redact = 3; }
        message ServiceOptions { optional FeatureSet features = 34; }
        message MethodOptions { optional FeatureSet features = 35; }
        message FeatureSet {
          optional Presence field_presence = 1; optional Openness enum_type = 2; optional Packing repeated_field_encoding = 3;
          optional Utf8 utf8_validation = 4; optional Framing message_encoding = 5; optional JsonRule json_format = 6;
          optional Naming enforce_naming_style = 7; optional Exports default_symbol_visibility = 8;
        }
        enum Presence { EXPLICIT = 1; IMPLICIT = 2; LEGACY_REQUIRED = 3; }
        enum Openness { OPEN = 1; CLOSED = 2; }
        enum Packing { PACKED = 1; EXPANDED = 2; }
        enum Utf8 { VERIFY = 2; NONE = 3; }
        enum Framing { LENGTH_PREFIXED = 1; DELIMITED = 2; }
        enum JsonRule { ALLOW = 1; LEGACY_BEST_EFFORT = 2; }
        enum Naming { STYLE2024 = 1; STYLE_LEGACY = 2; }
        enum Exports { EXPORT_ALL = 1; EXPORT_TOP_LEVEL = 2; LOCAL_ALL = 3; STRICT = 4; }
        enum Retention { RETENTION_RUNTIME = 1; RETENTION_SOURCE = 2; }
        enum Target {
          TARGET_TYPE_FILE = 1; TARGET_TYPE_EXTENSION_RANGE = 2; TARGET_TYPE_MESSAGE = 3; TARGET_TYPE_FIELD = 4; TARGET_TYPE_ONEOF = 5;
          TARGET_TYPE_ENUM = 6; TARGET_TYPE_ENUM_ENTRY = 7; TARGET_TYPE_SERVICE = 8; TARGET_TYPE_METHOD = 9;
        }
        """;

    /// <summary>Adds what the library's descriptor.proto lacks.</summary>
    public static void AddTo(FileDescriptorProto descriptors)
    {
        FileDescriptorProto additions = ProtoParser.Parse(Additions, new()).Descriptor;
        descriptors.EnumType.AddRange(additions.EnumType);
        foreach (DescriptorProto added in additions.MessageType)
        {
            DescriptorProto? known = descriptors.MessageType.FirstOrDefault(message => message.Name == added.Name);
            if (known is null) descriptors.MessageType.Add(added);
            else known.Field.AddRange([.. added.Field.Where(field => known.Field.All(own => own.Number != field.Number))]);
        }
    }

    /// <summary>The text of a file with the features of one language; null for any other path.</summary>
    public static string? LanguageFile(string path) => path switch
    {
        "google/protobuf/cpp_features.proto" => Language("Cpp", "cpp = 1000", """
            optional bool legacy_closed_enum = 1; optional StringType string_type = 2; optional bool enum_name_uses_string_view = 3;
            enum StringType { VIEW = 1; CORD = 2; STRING = 3; }
            """),
        "google/protobuf/java_features.proto" => Language("Java", "java = 1001", """
            optional bool legacy_closed_enum = 1; optional Utf8 utf8_validation = 2; optional bool large_enum = 3;
            optional bool use_old_outer_classname_default = 4; optional Nesting nest_in_file_class = 5;
            enum Utf8 { DEFAULT = 1; VERIFY = 2; }
            enum Nesting { NO = 1; YES = 2; LEGACY = 3; }
            """),
        "google/protobuf/go_features.proto" => Language("Go", "go = 1002", """
            optional bool legacy_unmarshal_json_enum = 1; optional Api api_level = 2; optional Prefix strip_enum_prefix = 3;
            enum Api { API_OPEN = 1; API_HYBRID = 2; API_OPAQUE = 3; }
            enum Prefix { STRIP_ENUM_PREFIX_KEEP = 1; STRIP_ENUM_PREFIX_GENERATE_BOTH = 2; STRIP_ENUM_PREFIX_STRIP = 3; }
            """),
        _ => null,
    };

    private static string Language(string name, string extension, string members) => $$"""
        package pb; import '{{BuiltInFiles.DescriptorPath}}';
        message {{name}}Features { {{members}} }
        extend google.protobuf.FeatureSet { optional {{name}}Features {{extension}}; }
        """;
}
