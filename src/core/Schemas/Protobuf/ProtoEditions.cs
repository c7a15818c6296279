using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using KafkaCompatBroker.Schemas.Protobuf.Codec;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>
/// What editions add to a descriptor. The host may bring a Google.Protobuf that is older than editions, so these fields are read and
/// written by their numbers.
/// </summary>
internal static class ProtoEditions
{
    public const string Syntax = "editions";
    public const string Unsupported = "The edition must be \"2023\" or \"2024\"";

    private const int FirstEdition = 1000;
    private const int EditionField = 14;
    private const int OptionImportField = 15;

    public static readonly string[] Names = ["2023", "2024"];

    /// <summary>The features that decide how records are written or checked. Their values are numbered from 1.</summary>
    public static readonly (string Name, int Field, string[] Values)[] Features =
    [
        ("field_presence", 1, ["EXPLICIT", "IMPLICIT", "LEGACY_REQUIRED"]), ("enum_type", 2, ["OPEN", "CLOSED"]),
        ("repeated_field_encoding", 3, ["PACKED", "EXPANDED"]), ("message_encoding", 5, ["LENGTH_PREFIXED", "DELIMITED"]),
    ];

    private static readonly string[] Visibilities = ["", "local", "export"];

    /// <summary>Completes a file that was given as a descriptor.</summary>
    public static void Read(ProtoFile file, WorkBudget budget)
    {
        ValuePath path = new(budget);
        FileDescriptorProto descriptor = file.Descriptor;
        file.Edition = Names.ElementAtOrDefault((int)Values(descriptor, EditionField).LastOrDefault().Bits - FirstEdition)
            ?? throw new InvalidSchemaException($"{Unsupported}.");
        file.OptionImports.AddRange(Values(descriptor, OptionImportField).Select(static name => Encoding.UTF8.GetString(name.Bytes.Span)));
        ReadFeatures(descriptor, descriptor.Options, 50);
        ReadScope(descriptor.MessageType, descriptor.EnumType, descriptor.Extension);

        void ReadScope(IList<DescriptorProto> messages, IList<EnumDescriptorProto> enums, IEnumerable<FieldDescriptorProto> fields)
        {
            foreach (FieldDescriptorProto field in fields) ReadFeatures(field, field.Options, 21);
            foreach (EnumDescriptorProto type in enums) ReadFeatures(type, type.Options, 7);
            foreach (IMessage type in messages.Concat<IMessage>(enums))
            {
                int visibility = (int)Values(type, VisibilityField(type)).LastOrDefault().Bits;
                if (visibility is 1 or 2) file.Visibilities[type] = Visibilities[visibility];
            }

            foreach (DescriptorProto message in messages)
            {
                ReadScope(message.NestedType, message.EnumType, message.Field.Concat(message.Extension));
            }
        }

        void ReadFeatures(object element, IMessage? options, int featuresField)
        {
            foreach (WireValue set in options is null ? [] : Values(options, featuresField))
            {
                foreach ((string name, int field, string[] values) in Features)
                {
                    int number = (int)WireMessage.Scan(set.Bytes, field, path).LastOrDefault().Bits;
                    if (number != 0) file.SetFeature(element, name, values.ElementAtOrDefault(number - 1));
                }
            }
        }

        List<WireValue> Values(IMessage message, int field) => WireMessage.Scan(message.ToByteArray(), field, path);
    }

    /// <summary>Completes the descriptor of a file that was given as text. Features are options, which are written as any other.</summary>
    public static void Write(ProtoFile file)
    {
        Merge(file.Descriptor, EditionField, WireType.Varint, new((ulong)(FirstEdition + Array.IndexOf(Names, file.Edition))));
        foreach (string name in file.OptionImports)
        {
            Merge(file.Descriptor, OptionImportField, WireType.Length, WireValue.Of(Encoding.UTF8.GetBytes(name)));
        }

        foreach ((object type, string word) in file.Visibilities)
        {
            Merge((IMessage)type, VisibilityField(type), WireType.Varint, new((ulong)Array.IndexOf(Visibilities, word)));
        }
    }

    /// <summary>Decoded options without the features that only check a text. The compiler leaves those out of a descriptor.</summary>
    public static IEnumerable<ProtoOption> Compiled(IEnumerable<ProtoOption> options)
    {
        foreach (ProtoOption option in options)
        {
            if (option is not ("features", OptionValue.Message set))
            {
                yield return option;
                continue;
            }

            List<ProtoOption> kept = [.. set.Fields.Where(own => own.Name is not ("enforce_naming_style" or "default_symbol_visibility"))];
            if (kept.Count > 0) yield return option with { Value = new OptionValue.Message(kept) };
        }
    }

    private static int VisibilityField(object type) => type is DescriptorProto ? 11 : 6;

    private static void Merge(IMessage message, int field, WireType wire, WireValue value)
    {
        List<byte> bytes = [];
        WireMessage.Write(bytes, field, wire, value);
        message.MergeFrom(bytes.ToArray());
    }
}
