using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Avro;

internal sealed class AvroSchema : ParsedSchema
{
    private readonly AvroType _root;
    private readonly IReadOnlySet<AvroType> _referenced;

    public AvroSchema(string text, IReadOnlyList<NamedText> references, SchemaOrigin origin, WorkBudget budget)
    {
        AvroParser parser = new(budget);
        foreach (NamedText reference in references) parser.ParseReference(reference.Text);
        _root = parser.Parse(text, origin);
        _referenced = parser.Inherited;
        InvalidDefault = parser.InvalidDefault;
    }

    public override string Type => SchemaTypes.Avro;

    public override string CanonicalText => field ??= AvroPrinter.Print(_root, _referenced, isNormalized: false);

    public override string NormalizedText => field ??= AvroPrinter.Print(_root, _referenced, isNormalized: true);

    public override string FormerNormalizedText => AvroPrinter.Print(_root, _referenced, isNormalized: true, isFormer: true);

    public override string ResolvedText => field ??= AvroPrinter.Print(_root, referenced: null, isNormalized: false);

    public override string ResolvedFingerprint => Hash(AvroPrinter.Print(_root, referenced: null, isNormalized: true));

    public override string? InvalidDefault { get; }

    public override IEnumerable<string> FieldNames => _root.Fields.Keys;

    public override string? Name => _root.Name?.Full;

    private protected override string ToJson(ReadOnlyMemory<byte> payload, JsonStyle style, int lengthMax, WorkBudget budget) =>
        AvroDecoder.Decode(_root, payload, style, new JsonOutput(lengthMax, budget), budget);

    private protected override byte[] FromJson(string json, JsonStyle style, string? messageName, WorkBudget budget) =>
        AvroEncoder.Encode(_root, json, style, budget);

    private protected override IReadOnlyList<Incompatibility> Read(ParsedSchema writer, Comparison comparison) =>
        new AvroResolution(comparison).Check(_root, ((AvroSchema)writer)._root);
}
