using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>The types of JSON values, without overlap: JSON Schema's "number" is an integer or a fraction.</summary>
[Flags]
internal enum JsonTypes { None = 0, Null = 1, Boolean = 2, Integer = 4, Fraction = 8, String = 16, Array = 32, Object = 64, All = 127 }

/// <summary>A minimum or a maximum.</summary>
internal sealed record NumberBound(string Keyword, string Literal, ExactNumber Value, bool IsUpper, bool IsExclusive)
{
    public bool Allows(ExactNumber number) => number.CompareTo(Value) is var order && order == 0 ? !IsExclusive : order < 0 == IsUpper;

    public bool Implies(NumberBound other) => IsUpper == other.IsUpper && (other.Allows(Value) || (IsExclusive && Value == other.Value));
}

/// <summary>A schema or subschema, with the keywords of all drafts in one form. Only the parser changes it.</summary>
internal sealed class SchemaNode(int id)
{
    /// <summary>The keywords that limit a count, and the type that they apply to.</summary>
    public static readonly (string Min, string Max, JsonTypes Type)[] CountKeywords =
    [
        ("minLength", "maxLength", JsonTypes.String), ("minItems", "maxItems", JsonTypes.Array),
        ("minProperties", "maxProperties", JsonTypes.Object),
    ];

    public int Id => id;

    /// <summary>None for the schema false.</summary>
    public JsonTypes Types { get; set; } = JsonTypes.All;

    /// <summary>The values of enum or const, by their <see cref="KeyOf"/>.</summary>
    public Dictionary<string, JsonTree>? Values { get; set; }

    public List<NumberBound> Bounds { get; } = [];

    public ExactNumber? MultipleOf { get; set; }

    public Dictionary<string, long> Counts { get; } = [];

    public JsonPattern? Pattern { get; set; }

    public bool HasUniqueItems { get; set; }

    public bool HasDefault { get; set; }

    public HashSet<string> Required { get; } = [];

    public List<(string Name, string Needed)> DependentRequired { get; } = [];

    public Dictionary<string, SchemaNode> Properties { get; } = [];

    public List<(JsonPattern Pattern, SchemaNode Schema)> PatternProperties { get; } = [];

    public List<SchemaNode> PrefixItems { get; } = [];

    /// <summary>The branches of allOf, the targets of references, and a node of its own for an anyOf and for a oneOf.</summary>
    public List<SchemaNode> AllOf { get; } = [];

    public List<SchemaNode> AnyOf { get; } = [];

    public List<SchemaNode> OneOf { get; } = [];

    public bool IsChoice => AnyOf.Count + OneOf.Count > 0;

    public Dictionary<string, SchemaNode> DependentSchemas { get; } = [];

    /// <summary>Every subschema by its place in this one, such as <c>not</c> or <c>properties/id</c>.</summary>
    public Dictionary<string, SchemaNode> Children { get; } = [];

    /// <summary>The assertions without subschemas as one text. Nodes are equivalent if these and their children are.</summary>
    public string Assertions { get; set; } = "";

    /// <summary>A hash of the first levels, which is equal for equivalent nodes.</summary>
    public int Shape { get; set; }

    /// <summary>The work of hashing the property names, which have no limit of their own.</summary>
    public int NameSteps { get; set; }

    /// <summary>The value of $ref.</summary>
    public string? Reference { get; set; }

    /// <summary>A $ref of a stored schema that points outside the schema and its references.</summary>
    public string? UnresolvedReference { get; set; }

    public SchemaNode? this[string keyword] => Children.GetValueOrDefault(keyword);

    /// <summary>A text that is the same for equal values: 1 and 1.0, or objects with their members in another order.</summary>
    public static string KeyOf(JsonTree value) =>
        new JsonOutput().Tree(value, isSorted: true, static literal => ExactNumber.Parse(literal)?.ToString() ?? literal).ToString();

    public static JsonTypes TypeOf(JsonTree value) => value switch
    {
        { IsNull: true } => JsonTypes.Null,
        { IsBoolean: true } => JsonTypes.Boolean,
        { IsString: true } => JsonTypes.String,
        { IsArray: true } => JsonTypes.Array,
        { IsObject: true } => JsonTypes.Object,
        _ => ExactNumber.Parse(value.Text) is { IsInteger: true } ? JsonTypes.Integer : JsonTypes.Fraction,
    };

    public static IEnumerable<JsonTypes> Each(JsonTypes types) =>
        Enumerable.Range(0, 7).Select(static bit => (JsonTypes)(1 << bit)).Where(type => types.HasFlag(type));

    public static string NameOf(JsonTypes type) => type == JsonTypes.Fraction ? "number" : type.ToString().ToLowerInvariant();

    public static string NamesOf(JsonTypes types) =>
        string.Join(" or ", Each(types.HasFlag(JsonTypes.Fraction) ? types & ~JsonTypes.Integer : types).Select(NameOf));

    /// <summary>The subschemas that apply to a property of this name.</summary>
    public List<SchemaNode> SchemasOf(string name, Action<int> count)
    {
        List<SchemaNode> schemas = [.. from entry in PatternProperties where entry.Pattern.IsMatch(name, count) select entry.Schema];
        if ((Properties.GetValueOrDefault(name) ?? (schemas.Count == 0 ? this["additionalProperties"] : null)) is { } own) schemas.Add(own);
        return schemas;
    }

    public SchemaNode? SchemaOf(int index) => index < PrefixItems.Count ? PrefixItems[index] : this["items"];
}
