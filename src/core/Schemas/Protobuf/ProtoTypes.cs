global using FieldLabel = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Label;
global using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Type;
using Google.Protobuf.Reflection;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>A message or an enum whose names are resolved. Only <see cref="ProtoPool"/> changes it.</summary>
internal abstract class ProtoType(string fullName)
{
    public string FullName => fullName;

    public override string ToString() => Excerpt.Of(fullName);
}

internal sealed class ProtoEnum(string fullName) : ProtoType(fullName)
{
    public Dictionary<string, int> Numbers { get; } = [];

    /// <summary>Of several aliases, the first.</summary>
    public OrderedDictionary<int, string> Names { get; } = [];
}

internal sealed class ProtoMessage(string fullName, ProtoFile file, DescriptorProto descriptor, int[] indexes) : ProtoType(fullName)
{
    public ProtoFile File => file;

    public DescriptorProto Descriptor => descriptor;

    /// <summary>The position in the file and in each enclosing message, which Confluent's wire format puts before the payload.</summary>
    public IReadOnlyList<int> Indexes => indexes;

    public bool IsMapEntry => descriptor.Options?.MapEntry == true;

    public List<ProtoMessage> Nested { get; } = [];

    public OrderedDictionary<int, ProtoField> Fields { get; } = [];

    /// <summary>By the name in the schema and by the name in JSON.</summary>
    public Dictionary<string, ProtoField> FieldsByName { get; } = [];

    /// <summary>The fields that have a value even when a record omits them.</summary>
    public List<ProtoField> ImplicitFields { get; } = [];

    public List<ProtoField> RequiredFields { get; } = [];

    /// <summary>Only options use them; the codec treats them as unknown fields.</summary>
    public Dictionary<int, ProtoField> Extensions { get; } = [];
}

internal sealed class ProtoField(FieldDescriptorProto descriptor, string fullName, ProtoType? target, ProtoFile file, bool isInMap)
{
    /// <summary>In the order of the descriptor's type numbers, which begin with 1.</summary>
    public static readonly string[] Keywords =
    [
        "", "double", "float", "int64", "uint64", "int32", "fixed64", "fixed32", "bool", "string", "", "", "bytes", "uint32", "",
        "sfixed32", "sfixed64", "sint32", "sint64",
    ];

    public string Name => descriptor.Name;

    public string FullName => fullName;

    public string JsonName { get; } = descriptor.HasJsonName ? descriptor.JsonName : ProtoFile.JsonNameOf(descriptor.Name);

    public int Number => descriptor.Number;

    public FieldType Type { get; } = target switch
    {
        ProtoEnum => FieldType.Enum,
        ProtoMessage { IsMapEntry: false } when !isInMap && file.FeatureOf(descriptor, "message_encoding") == "DELIMITED" =>
            FieldType.Group,
        ProtoMessage when descriptor.Type != FieldType.Group => FieldType.Message,
        _ => descriptor.Type,
    };

    public ProtoType? Target => target;

    public ProtoMessage? Message => target as ProtoMessage;

    public ProtoEnum? Enum => target as ProtoEnum;

    public ProtoMessage? Extendee { get; init; }

    /// <summary>Null also for the oneof that the compiler makes for an optional field of proto3.</summary>
    public string? Oneof { get; init; }

    public bool IsRepeated => descriptor.Label == FieldLabel.Repeated;

    public bool IsRequired { get; } = descriptor.Label == FieldLabel.Required
        || (descriptor.Label != FieldLabel.Repeated && file.FeatureOf(descriptor, "field_presence") == "LEGACY_REQUIRED");

    public bool IsMap => IsRepeated && Message is { IsMapEntry: true };

    public bool IsNumeric => Message is null && Type is not (FieldType.String or FieldType.Bytes);

    public bool IsPacked { get; } = descriptor.Options is { HasPacked: true } options
        ? options.Packed : !file.IsProto2 && file.FeatureOf(descriptor, "repeated_field_encoding") != "EXPANDED";

    public bool HasPresence => !IsRepeated && (!IsImplicit || descriptor.HasOneofIndex || Message is not null);

    public string TypeText =>
        IsMap ? "a map" : Type == FieldType.Group ? $"{target} (delimited)" : target?.ToString() ?? Keywords[(int)Type];

    private bool IsImplicit { get; } = file.IsProto3 || file.FeatureOf(descriptor, "field_presence") == "IMPLICIT";
}
