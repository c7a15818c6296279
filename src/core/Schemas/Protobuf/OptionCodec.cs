using System.Globalization;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using KafkaCompatBroker.Schemas.Protobuf.Codec;
using KafkaCompatBroker.Schemas.Protobuf.Text;
using KafkaCompatBroker.Schemas.Values;
using static System.FormattableString;

namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>Converts options between a text, which names them, and a descriptor, which holds them as an encoded message.</summary>
internal sealed class OptionCodec(ProtoPool pool)
{
    /// <summary>Lists and the parser's count of name parts can each add a level to the text.</summary>
    private const int DepthMax = OptionParser.DepthMax / 2 - 1;

    /// <summary>The options that a descriptor has for an element. Extensions that no import defines are skipped.</summary>
    /// <exception cref="InvalidPayloadException">They do not match their definitions.</exception>
    public List<ProtoOption> Decode(IMessage element)
    {
        List<ProtoOption> options = [];
        if (OptionsOf(element) is { } message && TypeOf(message) is { } type)
        {
            options.AddRange(
                Decode(type, message.ToByteArray(), new ValuePath(pool.Budget), "()")
                    .Where(option => option.Name != "uninterpreted_option"));
        }

        if (element is not FieldDescriptorProto field) return options;
        if (field.HasDefaultValue) options.Add(new ProtoOption("default", DefaultOf(field)));
        if (field.HasJsonName && field.JsonName != ProtoFile.JsonNameOf(field.Name)) options.Add(new("json_name", Quoted(field.JsonName)));
        return options;
    }

    /// <summary>
    /// Puts options into the descriptor of their element, and returns those that do not match any definition. Confluent's registry
    /// accepts such options, so they are no error.
    /// </summary>
    public List<ProtoOption> Encode(IMessage element, string scope, IEnumerable<ProtoOption> options)
    {
        List<ProtoOption> unknown = [];
        IMessage target = ResetOptions(element);
        foreach (ProtoOption option in options.Where(
            option => element is not FieldDescriptorProto || option.Name is not ("default" or "json_name")))
        {
            try
            {
                if (TypeOf(target) is { } type && Encode(type, [Nested(option)], scope) is { } bytes) target.MergeFrom(bytes);
                else unknown.Add(option);
            }
            catch (InvalidProtocolBufferException)
            {
                unknown.Add(option);
            }
        }

        return unknown;
    }

    private static IMessage? OptionsOf(IMessage element) => element switch
    {
        FileDescriptorProto file => file.Options,
        DescriptorProto message => message.Options,
        FieldDescriptorProto field => field.Options,
        OneofDescriptorProto oneof => oneof.Options,
        EnumDescriptorProto type => type.Options,
        EnumValueDescriptorProto constant => constant.Options,
        ServiceDescriptorProto service => service.Options,
        _ => ((MethodDescriptorProto)element).Options,
    };

    private static IMessage ResetOptions(IMessage element) => element switch
    {
        FileDescriptorProto file => file.Options = new(),
        DescriptorProto message => message.Options = new(),
        FieldDescriptorProto field => field.Options = new(),
        OneofDescriptorProto oneof => oneof.Options = new(),
        EnumDescriptorProto type => type.Options = new(),
        EnumValueDescriptorProto constant => constant.Options = new(),
        ServiceDescriptorProto service => service.Options = new(),
        _ => ((MethodDescriptorProto)element).Options = new(),
    };

    private static OptionValue.Quoted Quoted(string text) => new(Encoding.UTF8.GetBytes(text));

    private static OptionValue DefaultOf(FieldDescriptorProto field)
    {
        List<byte> bytes = [];
        return field.Type switch
        {
            FieldType.String => Quoted(field.DefaultValue),
            FieldType.Bytes when ProtoStrings.TryUnescape(field.DefaultValue, bytes) => new OptionValue.Quoted([.. bytes]),

            // The compiler writes 1e3 as 1000.
            FieldType.Float or FieldType.Double when double.TryParse(field.DefaultValue, CultureInfo.InvariantCulture, out double real) =>
                new OptionValue.Word(Real(field.Type == FieldType.Float ? Shortest((float)real) : real)),
            _ => new OptionValue.Word(field.DefaultValue),
        };
    }

    /// <summary>Rewrites <c>(a.b).c = 1</c> as <c>(a.b) = { c: 1 }</c>.</summary>
    private static ProtoOption Nested(ProtoOption option)
    {
        int dot = option.Name.IndexOf('.', option.Name[0] == '(' ? option.Name.IndexOf(')', StringComparison.Ordinal) : 0);
        return dot < 0
            ? option : new(option.Name[..dot], new OptionValue.Message([Nested(option with { Name = option.Name[(dot + 1)..] })]));
    }

    private static double Shortest(float number) => double.Parse(Invariant($"{number}"), CultureInfo.InvariantCulture);

    private static string Real(double number) =>
        double.IsNaN(number) ? "nan" : number.ToString(CultureInfo.InvariantCulture).Replace("Infinity", "inf", StringComparison.Ordinal);

    private static List<ProtoOption> Decode(ProtoMessage type, ReadOnlyMemory<byte> bytes, ValuePath path, string brackets)
    {
        if (path.Depth > DepthMax) throw new InvalidPayloadException($"An option has more than {DepthMax} levels.");
        WireMessage message = WireMessage.Read(type, bytes, path, hasExtensions: true);
        List<ProtoOption> options = [];
        foreach (ProtoField field in message.Present.OrderBy(static field => field.Number))
        {
            string name = field.Extendee is null ? field.Name : $"{brackets[0]}{field.FullName}{brackets[1]}";
            path.Enter(name);
            foreach (WireValue value in field.IsRepeated ? message.All(field) : [message.Single(field)])
            {
                options.Add(new ProtoOption(name, field.Type switch
                {
                    FieldType.Message or FieldType.Group => new OptionValue.Message(Decode(field.Message!, value.Bytes, path, "[]")),
                    FieldType.String or FieldType.Bytes => new OptionValue.Quoted(value.Bytes.ToArray()),
                    FieldType.Bool => new OptionValue.Word(value.Bits != 0 ? "true" : "false"),
                    FieldType.Float => new OptionValue.Word(Real(BitConverter.UInt32BitsToSingle((uint)value.Bits))),
                    FieldType.Double => new OptionValue.Word(Real(BitConverter.UInt64BitsToDouble(value.Bits))),
                    _ => new OptionValue.Word(
                        field.Enum?.Names.GetValueOrDefault((int)value.Bits) ?? Invariant($"{value.AsInteger(field.Type)}")),
                }));
            }

            path.Leave();
        }

        return options;
    }

    private ProtoMessage? TypeOf(IMessage options)
    {
        string name = $"google.protobuf.{options.GetType().Name}";
        if (pool.FindMessage(name) is null) pool.Import(BuiltInFiles.DescriptorPath);
        return pool.FindMessage(name);
    }

    private byte[]? Encode(ProtoMessage type, IEnumerable<ProtoOption> options, string scope)
    {
        WireMessage message = new();
        foreach ((string name, OptionValue given) in options)
        {
            pool.Budget.Charge(4);
            ProtoField? field = name[0] is '(' or '[' ? pool.FindExtension(name[1..^1], scope) : type.FieldsByName.GetValueOrDefault(name);
            if (field is null || (field.Extendee ?? type) != type) return null;
            foreach (OptionValue value in given is OptionValue.List list && field.IsRepeated ? list.Items : [given])
            {
                if (Encode(field, value, scope) is not { } encoded) return null;
                message.Add(field, encoded);
            }
        }

        return message.ToBytes(omitsDefaults: !type.IsMapEntry);
    }

    private WireValue? Encode(ProtoField field, OptionValue value, string scope) => (field.Type, value) switch
    {
        (FieldType.Message or FieldType.Group, OptionValue.Message message) =>
            Encode(field.Message!, message.Fields, scope) is { } bytes ? WireValue.Of(bytes) : null,
        (FieldType.String or FieldType.Bytes, OptionValue.Quoted quoted) => WireValue.Of(quoted.Bytes),
        (FieldType.Bool, OptionValue.Word { Text: "true" or "false" } word) => new WireValue(word.Text == "true" ? 1u : 0u),
        (FieldType.Enum, OptionValue.Word word) when field.Enum!.Numbers.TryGetValue(word.Text, out int number) =>
            new WireValue((ulong)number),
        (FieldType.Float or FieldType.Double, OptionValue.Word word) =>
            double.TryParse(word.Text.Replace("inf", "Infinity", StringComparison.Ordinal), CultureInfo.InvariantCulture, out double real)
                ? WireValue.OfReal(field.Type, real) : null,
        (_, OptionValue.Word word) when field.IsNumeric && ProtoTokens.ParseInteger(word.Text) is { } number =>
            WireValue.OfInteger(field.Type, number),
        _ => null,
    };
}
