using Google.Protobuf;
using Google.Protobuf.Reflection;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Schemas.Protobuf.Codec;
using KafkaCompatBroker.Schemas.Protobuf.Text;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>
/// A .proto file. A descriptor is printed and parsed again, so that both forms pass the same checks and the stored text is known to parse.
/// </summary>
internal sealed class ProtobufSchema : ParsedSchema
{
    private readonly ProtoFile _file;
    private readonly List<ProtoMessage> _messages;

    /// <summary>With those of the imports. The pool is not kept, because it holds the budget of one caller.</summary>
    private readonly Dictionary<string, ProtoMessage> _messagesByName;

    public ProtobufSchema(string text, IReadOnlyList<NamedText> references, SchemaOrigin origin, WorkBudget budget)
    {
        OrderedDictionary<string, ProtoFile> imports = [];
        foreach (NamedText reference in references) imports[reference.Name] = Read(reference.Text, budget);
        try
        {
            if (ReadDescriptor(text, budget) is { } descriptor) text = Print(descriptor, new ProtoPool(imports, budget));
            _file = ProtoParser.Parse(text, budget);
            ProtoPool pool = new(imports, budget);
            pool.ImportRenamed(_file);
            _messages = pool.Add(_file, origin);
            CanonicalText = new ProtoPrinter(_file, pool, _file.OptionsOf, isNormalized: false).Print();
            Func<object, IReadOnlyList<ProtoOption>> optionsOf = CompleteDescriptor(pool);
            NormalizedText = new ProtoPrinter(_file, pool, optionsOf, isNormalized: true).Print();
            FormerNormalizedText = _file.IsProto2 || CountsMapEntries ? PrintFormer(pool, optionsOf) : NormalizedText;
            Meaning = _file.Edition is null ? NormalizedText
                : new ProtoPrinter(_file, pool, element => [.. ProtoEditions.Compiled(optionsOf(element))], isNormalized: true).Print();
            _messagesByName = pool.ListMessages();
        }
        catch (InvalidPayloadException problem)
        {
            throw new InvalidSchemaException($"An option is invalid. {problem.Message}");
        }

        if (CanonicalText == "") throw new InvalidSchemaException("The schema is empty.");
        MessageNames = _messages.Where(static message => !message.IsMapEntry).ToArray(static message => message.FullName);
    }

    public override string Type => SchemaTypes.Protobuf;

    public override string CanonicalText { get; }

    public override string NormalizedText { get; }

    public override string FormerNormalizedText { get; }

    public override string SerializedText => field ??= _file.Descriptor.ToByteString().ToBase64();

    public override bool CountsMapEntries =>
        _messages.Exists(static message => message.Nested.SkipWhile(nested => !nested.IsMapEntry).Any(nested => !nested.IsMapEntry));

    public override IEnumerable<string> FieldNames =>
        _messages.Take(1).SelectMany(message => message.Fields.Values).Select(own => own.Name);

    public override string? Name => MessageNames is [var first, ..] ? first : null;

    public override IReadOnlyList<string> MessageNames { get; }

    private protected override string Meaning { get; }

    /// <summary>A hash of the names and numbers of the fields, in any order.</summary>
    public static int OutlineOf(string text, WorkBudget budget)
    {
        return Sum(Read(text, budget).Descriptor.MessageType);

        static int Sum(IEnumerable<DescriptorProto> messages)
        {
            int hash = 0;
            foreach (DescriptorProto message in messages.Where(static message => message.Options?.MapEntry != true))
            {
                hash += message.Field.Aggregate(Sum(message.NestedType), static (sum, own) => sum + HashCode.Combine(own.Name, own.Number));
            }

            return hash;
        }
    }

    public override (string? Name, int Length) ReadMessageIndexes(ReadOnlyMemory<byte> payload)
    {
        ByteInput input = new(payload, new ValuePath());
        long count = input.ZigZag();

        // A single zero stands for the first message.
        DescriptorProto message = Pick(_file.Descriptor.MessageType, count == 0 ? 0 : count > 0 ? input.ZigZag() : -1);
        string name = ProtoPool.Join(_file.Descriptor.Package, message.Name);
        for (; count > 1; count--)
        {
            message = Pick(message.NestedType, input.ZigZag());
            name = ProtoPool.Join(name, message.Name);
        }

        return (name, payload.Length - input.Rest.Length);

        static DescriptorProto Pick(IList<DescriptorProto> messages, long index) => index >= 0 && index < messages.Count
            ? messages[(int)index] : throw new InvalidPayloadException("The message indexes of the record name no message of the schema.");
    }

    private protected override string ToJson(ReadOnlyMemory<byte> payload, JsonStyle style, int lengthMax, WorkBudget budget)
    {
        (string? name, int length) = ReadMessageIndexes(payload);
        return new ProtoDecoder(_messagesByName, style, lengthMax, budget).Decode(_messagesByName[name!], payload[length..]);
    }

    public override byte[] WriteMessageIndexes(string? messageName)
    {
        ProtoMessage type = MessageOf(messageName);
        List<byte> output = [];
        foreach (int number in type.Indexes is [0] ? [0] : type.Indexes.Prepend(type.Indexes.Count)) output.AddZigZag(number);
        return [.. output];
    }

    private protected override byte[] FromJson(string json, JsonStyle style, string? messageName, WorkBudget budget) =>
    [
        .. WriteMessageIndexes(messageName),
        .. new ProtoEncoder(_messagesByName, budget).Message(MessageOf(messageName), JsonTree.ParsePayload(json, budget)),
    ];

    private ProtoMessage MessageOf(string? name) =>
        _messages.Find(message => message.FullName == (name ?? Name)) ?? throw new InvalidPayloadException(
            $"The schema has no message '{Excerpt.Of(name ?? "")}'. Its messages are: {Excerpt.OfList(MessageNames)}.");

    private protected override IReadOnlyList<Incompatibility> Read(ParsedSchema writer, Comparison comparison)
    {
        ProtobufSchema other = (ProtobufSchema)writer;
        return new ProtoComparison(comparison, _file, other._file, _messagesByName, other._messagesByName).Check(other._messages);
    }

    private static ProtoFile Read(string text, WorkBudget budget) => ReadDescriptor(text, budget) ?? ProtoParser.Parse(text, budget);

    /// <summary>Null if the text is not Base64. Every .proto text that declares anything has a semicolon or a brace.</summary>
    private static ProtoFile? ReadDescriptor(string text, WorkBudget budget)
    {
        if (text.AsSpan().ContainsAny(';', '{', ' ') || !System.Buffers.Text.Base64.IsValid(text)) return null;
        try
        {
            budget.Charge(text.Length / 8);
            ProtoFile file = new(FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(text)));
            if (file.Descriptor.Syntax == ProtoEditions.Syntax) ProtoEditions.Read(file, budget);
            return file.Descriptor.Syntax is "" or "proto2" or "proto3" or ProtoEditions.Syntax
                ? file : throw new InvalidSchemaException("The syntax must be proto2, proto3 or editions.");
        }
        catch (Exception problem) when (problem is InvalidProtocolBufferException or FormatException or InvalidPayloadException)
        {
            throw new InvalidSchemaException("The schema is neither a .proto text nor a FileDescriptorProto in Base64.");
        }
    }

    private static string Print(ProtoFile descriptor, ProtoPool pool)
    {
        pool.ImportRenamed(descriptor);
        pool.Add(descriptor, SchemaOrigin.Stored);
        OptionCodec codec = new(pool);
        return new ProtoPrinter(descriptor, pool, element => codec.Decode((IMessage)element), isNormalized: false).Print();
    }

    /// <summary>Release 0.2.0 kept the indexes of nested messages, and the spelling of a default such as 1e3.</summary>
    private string PrintFormer(ProtoPool pool, Func<object, IReadOnlyList<ProtoOption>> optionsOf)
    {
        return new ProtoPrinter(_file, pool, FormerOptionsOf, isNormalized: true) { KeepsIndexes = true }.Print();

        IReadOnlyList<ProtoOption> FormerOptionsOf(object element) => optionsOf(element).ToArray(option =>
            option.Name == "default" && element is FieldDescriptorProto { Type: FieldType.Float or FieldType.Double } real
                ? option with { Value = new OptionValue.Word(real.DefaultValue) } : option);
    }

    /// <summary>Makes the descriptor what the compiler would write, and returns the options that its elements then have.</summary>
    private Func<object, IReadOnlyList<ProtoOption>> CompleteDescriptor(ProtoPool pool)
    {
        FileDescriptorProto file = _file.Descriptor;
        OptionCodec codec = new(pool);
        Dictionary<object, List<ProtoOption>> unknown = new(ReferenceEqualityComparer.Instance);
        Complete(
            file.Package, [file, .. file.Extension, .. file.Service, .. file.Service.SelectMany(service => service.Method)], file.EnumType);
        foreach (ProtoMessage message in _messages)
        {
            DescriptorProto descriptor = message.Descriptor;
            Complete(
                message.FullName, [descriptor, .. descriptor.Field, .. descriptor.Extension, .. descriptor.OneofDecl], descriptor.EnumType);
        }

        if (_file.Edition is not null) ProtoEditions.Write(_file);

        // A registry does not know the name of the file. This is the name that Confluent's clients expect.
        file.Name = "default";
        return element => [.. codec.Decode((IMessage)element), .. unknown.GetValueOrDefault(element) ?? []];

        void Complete(string scope, IEnumerable<IMessage> elements, IList<EnumDescriptorProto> enums)
        {
            foreach (IMessage element in elements.Concat(enums).Concat(enums.SelectMany(static type => type.Value)))
            {
                Qualify(element, scope, pool);
                if (_file.OptionsOf(element) is [_, ..] options) unknown[element] = codec.Encode(element, scope, options);
            }
        }
    }

    private void Qualify(IMessage element, string scope, ProtoPool pool)
    {
        if (element is MethodDescriptorProto method)
        {
            method.InputType = $".{pool.Resolve(method.InputType, scope, method.Name).FullName}";
            method.OutputType = $".{pool.Resolve(method.OutputType, scope, method.Name).FullName}";
        }

        if (element is not FieldDescriptorProto declared) return;
        ProtoField field = pool[declared];

        // In editions, a delimited field is a message with a feature.
        declared.Type = field.Message is not null && _file.Edition is not null ? FieldType.Message : field.Type;
        declared.JsonName = field.JsonName;
        if (field.Target is { } type) declared.TypeName = $".{type.FullName}";
        if (field.Extendee is { } extendee) declared.Extendee = $".{extendee.FullName}";
    }
}
