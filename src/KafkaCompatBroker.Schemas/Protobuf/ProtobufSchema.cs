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
    private readonly ProtoPool _pool;
    private readonly List<ProtoMessage> _messages;

    public ProtobufSchema(string text, IReadOnlyList<NamedText> references, SchemaOrigin origin)
    {
        Dictionary<string, ProtoFile> imports = references.ToDictionary(
            static reference => reference.Name, static reference => ReadDescriptor(reference.Text) ?? ProtoParser.Parse(reference.Text));
        try
        {
            _file = ProtoParser.Parse(ReadDescriptor(text) is { } descriptor ? Print(descriptor, new ProtoPool(imports)) : text);
            _pool = new ProtoPool(imports);
            _messages = _pool.Add(_file, origin);
            CanonicalText = new ProtoPrinter(_file, _pool, _file.OptionsOf, isNormalized: false).Print();
            NormalizedText = CompleteDescriptor();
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

    public override string SerializedText => field ??= _file.Descriptor.ToByteString().ToBase64();

    public override string? Name => MessageNames is [var first, ..] ? first : null;

    public override IReadOnlyList<string> MessageNames { get; }

    private protected override string ToJson(ReadOnlyMemory<byte> payload, JsonStyle style, int lengthMax, WorkBudget budget)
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

        return new ProtoDecoder(_pool, style, lengthMax, budget).Decode(_pool.FindMessage(name)!, input.Rest);

        static DescriptorProto Pick(IList<DescriptorProto> messages, long index) => index >= 0 && index < messages.Count
            ? messages[(int)index] : throw new InvalidPayloadException("The message indexes of the record name no message of the schema.");
    }

    private protected override byte[] FromJson(string json, JsonStyle style, string? messageName, WorkBudget budget)
    {
        ProtoMessage type = _messages.Find(message => message.FullName == (messageName ?? Name)) ?? throw new InvalidPayloadException(
            $"The schema has no message '{Excerpt.Of(messageName ?? "")}'. Its messages are: {Excerpt.OfList(MessageNames)}.");
        List<byte> output = [];
        foreach (int number in type.Indexes is [0] ? [0] : type.Indexes.Prepend(type.Indexes.Count)) output.AddZigZag(number);
        return [.. output, .. new ProtoEncoder(_pool).Message(type, JsonTree.ParsePayload(json))];
    }

    private protected override IReadOnlyList<Incompatibility> Read(ParsedSchema writer, Comparison comparison)
    {
        ProtobufSchema other = (ProtobufSchema)writer;
        return new ProtoComparison(comparison).Check(_file.Descriptor.Package, _pool, other._file.Descriptor.Package, other._messages);
    }

    /// <summary>Null if the text is not Base64. Every .proto text that declares anything has a semicolon or a brace.</summary>
    private static ProtoFile? ReadDescriptor(string text)
    {
        if (text.AsSpan().ContainsAny(';', '{', ' ') || !System.Buffers.Text.Base64.IsValid(text)) return null;
        try
        {
            FileDescriptorProto descriptor = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(text));
            if (descriptor.Syntax is not ("" or "proto2" or "proto3"))
            {
                throw new InvalidSchemaException("The syntax must be proto2 or proto3. Editions are not supported.");
            }

            return new ProtoFile(descriptor);
        }
        catch (Exception problem) when (problem is InvalidProtocolBufferException or FormatException)
        {
            throw new InvalidSchemaException("The schema is neither a .proto text nor a FileDescriptorProto in Base64.");
        }
    }

    private static string Print(ProtoFile descriptor, ProtoPool pool)
    {
        pool.Add(descriptor, SchemaOrigin.Stored);
        OptionCodec codec = new(pool);
        return new ProtoPrinter(descriptor, pool, element => codec.Decode((IMessage)element), isNormalized: false).Print();
    }

    /// <summary>Makes the descriptor what the compiler would write, and returns the normalized text.</summary>
    private string CompleteDescriptor()
    {
        FileDescriptorProto file = _file.Descriptor;
        OptionCodec codec = new(_pool);
        Dictionary<object, List<ProtoOption>> unknown = new(ReferenceEqualityComparer.Instance);
        Complete(
            file.Package, [file, .. file.Extension, .. file.Service, .. file.Service.SelectMany(service => service.Method)], file.EnumType);
        foreach (ProtoMessage message in _messages)
        {
            DescriptorProto descriptor = message.Descriptor;
            Complete(
                message.FullName, [descriptor, .. descriptor.Field, .. descriptor.Extension, .. descriptor.OneofDecl], descriptor.EnumType);
        }

        // A registry does not know the name of the file. This is the name that Confluent's clients expect.
        file.Name = "default";
        return new ProtoPrinter(_file, _pool, OptionsOf, isNormalized: true).Print();

        IReadOnlyList<ProtoOption> OptionsOf(object element) =>
            [.. codec.Decode((IMessage)element), .. unknown.GetValueOrDefault(element) ?? []];

        void Complete(string scope, IEnumerable<IMessage> elements, IList<EnumDescriptorProto> enums)
        {
            foreach (IMessage element in elements.Concat(enums).Concat(enums.SelectMany(static type => type.Value)))
            {
                Qualify(element, scope);
                if (_file.OptionsOf(element) is [_, ..] options) unknown[element] = codec.Encode(element, scope, options);
            }
        }
    }

    private void Qualify(IMessage element, string scope)
    {
        if (element is MethodDescriptorProto method)
        {
            method.InputType = $".{_pool.Resolve(method.InputType, scope, method.Name).FullName}";
            method.OutputType = $".{_pool.Resolve(method.OutputType, scope, method.Name).FullName}";
        }

        if (element is not FieldDescriptorProto declared) return;
        ProtoField field = _pool[declared];
        (declared.Type, declared.JsonName) = (field.Type, field.JsonName);
        if (field.Target is { } type) declared.TypeName = $".{type.FullName}";
        if (field.Extendee is { } extendee) declared.Extendee = $".{extendee.FullName}";
    }
}
