namespace KafkaCompatBroker.Schemas.Avro;

internal sealed class AvroSchema : ParsedSchema
{
    private readonly AvroType _root;
    private readonly IReadOnlySet<AvroType> _referenced;

    public AvroSchema(string text, IReadOnlyList<NamedText> references, SchemaOrigin origin)
    {
        AvroParser parser = new();
        foreach (NamedText reference in references) parser.ParseReference(reference.Text);
        _root = parser.Parse(text, origin);
        _referenced = parser.Inherited;
    }

    public override string Type => SchemaTypes.Avro;

    public override string CanonicalText => field ??= AvroPrinter.Print(_root, _referenced, isNormalized: false);

    public override string NormalizedText => field ??= AvroPrinter.Print(_root, _referenced, isNormalized: true);

    public override string? Name => _root.Name?.Full;

    public override string Decode(ReadOnlyMemory<byte> payload, JsonStyle style, int lengthMax = SchemaLimits.DecodedLength) =>
        AvroDecoder.Decode(_root, payload, style, lengthMax);

    public override byte[] Encode(string json, JsonStyle style, string? messageName = null) => AvroEncoder.Encode(_root, json, style);

    private protected override IReadOnlyList<Incompatibility> Read(ParsedSchema writer, Comparison comparison) =>
        new AvroResolution(comparison).Check(_root, ((AvroSchema)writer)._root);
}
