using System.Text;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>A JSON Schema. Its payload is plain JSON, which is validated for sending and shown without validation.</summary>
internal sealed class JsonSchema : ParsedSchema
{
    private const int ValidationDepthMax = 3 * SchemaLimits.Depth;

    private readonly JsonTree _json;
    private readonly SchemaNode _root;

    public JsonSchema(string text, IReadOnlyList<NamedText> references, SchemaOrigin origin, WorkBudget budget)
    {
        SchemaDocuments documents = new();
        foreach (NamedText reference in references) documents.Add(reference.Name, JsonTree.ParseSchema(reference.Text, budget));
        _json = JsonTree.ParseSchema(text, budget);
        JsonSchemaParser parser = new(documents, origin, budget);
        _root = parser.Parse(documents.Add("", _json));
        DollarProperty = parser.PropertyNames.FirstOrDefault(static name => name.StartsWith("$$", StringComparison.Ordinal));
    }

    public override string Type => SchemaTypes.Json;

    public override string CanonicalText => field ??= new JsonOutput().Tree(_json).ToString();

    public override string NormalizedText => field ??= new JsonOutput().Tree(_json, isSorted: true).ToString();

    public override string? Name => _json.StringOf("title");

    public override IEnumerable<string> FieldNames => _root.Properties.Keys;

    public override string? DollarProperty { get; }

    private protected override string Meaning => SchemaNode.KeyOf(_json);

    private protected override string ToJson(ReadOnlyMemory<byte> payload, JsonStyle style, int lengthMax, WorkBudget budget) =>
        new JsonOutput(lengthMax, budget).Copy(payload.Span).ToString();

    private protected override byte[] FromJson(string json, JsonStyle style, string? messageName, WorkBudget budget)
    {
        JsonTree value = JsonTree.ParsePayload(json, budget);
        long stepsLeft = SchemaLimits.Steps + 4L * json.Length;
        return new JsonValidator(Count).FindProblem(_root, value) is { } problem
            ? throw new InvalidPayloadException(problem) : Encoding.UTF8.GetBytes(new JsonOutput().Tree(value).ToString());

        void Count(int steps, int depth)
        {
            budget.Charge(steps);
            if ((stepsLeft -= steps) >= 0 && depth <= ValidationDepthMax) return;
            throw new InvalidPayloadException("The schema has too many alternatives or levels to validate this value.");
        }
    }

    private protected override IReadOnlyList<Incompatibility> Read(ParsedSchema writer, Comparison comparison) =>
        new JsonComparison(comparison).Check(_root, ((JsonSchema)writer)._root);
}
