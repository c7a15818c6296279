using System.Globalization;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Avro;

/// <summary>Parses Avro schemas by the rules of Avro for Java. Later schemas may use the named types of earlier ones.</summary>
internal sealed class AvroParser(WorkBudget budget)
{
    /// <summary>Names are hashed at each comparison, and a namespace is repeated for each of its types.</summary>
    private const int NameLengthMax = 1000;

    private static readonly string[] TypeAttributes =
        ["type", "name", "namespace", "doc", "aliases", "fields", "items", "values", "size", "symbols"];

    private static readonly string[] EnumAttributes = [.. TypeAttributes, "default"];
    private static readonly string[] FieldAttributes = ["name", "type", "doc", "default", "order", "aliases"];

    private readonly Dictionary<AvroName, AvroType> _named = [];
    private readonly List<AvroField> _fieldsWithDefault = [];
    private readonly List<string> _fieldPath = [];
    private readonly AvroEncoder _defaults = AvroEncoder.ForDefaults(budget);
    private readonly HashSet<AvroType> _inherited = [];
    private readonly List<AvroType> _defined = [];
    private bool _isStrict;

    /// <summary>The named types of the referenced schemas.</summary>
    public IReadOnlySet<AvroType> Inherited => _inherited;

    /// <summary>The first default of the last schema that does not match its type.</summary>
    public string? InvalidDefault { get; private set; }

    public void ParseReference(string text)
    {
        Parse(text, SchemaOrigin.Stored);
        _inherited.UnionWith(_defined);
        _defined.Clear();
    }

    public AvroType Parse(string text, SchemaOrigin origin)
    {
        _isStrict = origin == SchemaOrigin.New;
        _fieldsWithDefault.Clear();
        InvalidDefault = null;
        AvroType root = ParseType(JsonTree.ParseSchema(text, budget), "", depth: 0);

        // A default may use a record that was incomplete when its field was parsed.
        foreach (AvroField field in _fieldsWithDefault) CheckDefault(field);
        return root;
    }

    private static AvroKind? Primitive(string name) =>
        Array.IndexOf(AvroType.Keywords, name) is >= 0 and <= (int)AvroKind.String and var index ? (AvroKind)index : null;

    private static List<KeyValuePair<string, JsonTree>> PropertiesOf(JsonTree json, string[] attributes) =>
        [.. json.Members.Where(member => !attributes.Contains(member.Key))];

    private AvroType ParseType(JsonTree json, string space, int depth)
    {
        if (depth > SchemaLimits.Depth) throw new InvalidSchemaException($"The schema has more than {SchemaLimits.Depth} levels.");
        budget.Charge(4 + space.Length / 64);
        if (json.IsString) return Find(json.Text, space);
        if (json.IsArray) return ParseUnion(json, space, depth);
        if (!json.IsObject) throw Reject($"A type must be a name, an object or an array, not {json.Describe()}");
        string keyword = json.StringOf("type") ?? throw Reject("A type needs the attribute \"type\" with a string as its value");
        AvroType type = keyword switch
        {
            "record" or "error" => ParseRecord(json, space, depth),
            "enum" => ParseEnum(json, space),
            "fixed" => ParseFixed(json, space),
            "array" => ParseCollection(AvroKind.Array, "items"),
            "map" => ParseCollection(AvroKind.Map, "values"),
            _ when Primitive(keyword) is { } kind => new AvroType(kind) { Properties = PropertiesOf(json, TypeAttributes) },
            _ => Find(keyword, space),
        };
        if (keyword == type.Keyword) type.Logical = AvroLogicalType.Of(type, json);
        return type;

        AvroType ParseCollection(AvroKind kind, string attribute) => new(kind)
        {
            Element = ParseType(json[attribute] ?? throw Reject($"The {keyword} needs the attribute \"{attribute}\""), space, depth + 1),
            Properties = PropertiesOf(json, TypeAttributes),
        };
    }

    private AvroType Find(string name, string space)
    {
        if (Primitive(name) is { } kind) return new AvroType(kind);
        return _named.GetValueOrDefault(AvroName.Of(name, space)) ?? _named.GetValueOrDefault(new AvroName("", name))
            ?? throw Reject($"The type '{Excerpt.Of(name)}' is not defined. Define it before its first use, or add a reference to it");
    }

    private AvroType ParseUnion(JsonTree json, string space, int depth)
    {
        AvroType union = new(AvroKind.Union);
        foreach (JsonTree item in json.Items)
        {
            AvroType branch = item.IsArray ? throw Reject("A union must not contain a union") : ParseType(item, space, depth + 1);
            if (!union.Branches.TryAdd(branch.BranchName, branch)) throw Reject($"The union contains {branch} twice");
        }

        return union;
    }

    private AvroType ParseRecord(JsonTree json, string space, int depth)
    {
        AvroType record = Define(AvroKind.Record, json, space);
        if (json["fields"] is not { IsArray: true } fields) throw Reject($"The {record} needs an array \"fields\"");
        foreach (JsonTree item in fields.Items)
        {
            string name = item.StringOf("name") ?? throw Reject($"A field of the {record} has no name");
            _fieldPath.Add(name);
            if (!record.Fields.TryAdd(CheckName(name), ParseField(name, item, record.Name!.Namespace, depth)))
            {
                throw Reject($"The {record} has two fields of one name");
            }

            _fieldPath.RemoveAt(_fieldPath.Count - 1);
        }

        return record;
    }

    private AvroField ParseField(string name, JsonTree json, string space, int depth)
    {
        AvroType type = ParseType(json["type"] ?? throw Reject("The field has no type"), space, depth + 1);
        string order = json["order"]?.Text.ToLowerInvariant() ?? AvroField.DefaultOrder;
        if (order is not (AvroField.DefaultOrder or "descending" or "ignore"))
        {
            throw Reject("The order must be ascending, descending or ignore");
        }

        JsonTree? value = json["default"];
        if (type.Kind is AvroKind.Float or AvroKind.Double && value is { IsString: true }
            && double.TryParse(value.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number))
        {
            value = JsonTree.Number(JavaNumber.Text(number));
        }

        AvroField field = new(name, type)
        {
            Doc = json.StringOf("doc"),
            Default = value,
            Order = order,
            Aliases = AliasesOf(json),
            Properties = PropertiesOf(json, FieldAttributes),
        };
        if (value is not null) _fieldsWithDefault.Add(field);
        return field;
    }

    private AvroType ParseEnum(JsonTree json, string space)
    {
        AvroType type = Define(AvroKind.Enum, json, space);
        if (json["symbols"] is not { IsArray: true } symbols) throw Reject($"The {type} needs an array \"symbols\"");
        foreach (JsonTree symbol in symbols.Items)
        {
            if (!symbol.IsString) throw Reject($"The symbols of the {type} must be strings");
            if (!type.Symbols.TryAdd(CheckName(symbol.Text), type.Symbols.Count)) throw Reject($"The {type} has {symbol.Describe()} twice");
        }

        type.DefaultSymbol = json.StringOf("default");
        return _isStrict && type.DefaultSymbol is { } name && !type.Symbols.ContainsKey(name)
            ? throw Reject($"The default of the {type} is not one of its symbols") : type;
    }

    private AvroType ParseFixed(JsonTree json, string space)
    {
        AvroType type = Define(AvroKind.Fixed, json, space);
        type.Size = json["size"]?.AsLong is >= 0 and <= int.MaxValue and var size
            ? (int)size : throw Reject($"The {type} needs a \"size\" that is an integer and not negative");
        return type;
    }

    private AvroType Define(AvroKind kind, JsonTree json, string space)
    {
        string given = json.StringOf("name") ?? throw Reject($"The {json.StringOf("type")} has no name");
        AvroName name = AvroName.Of(given, json.StringOf("namespace") ?? space);
        CheckName(name.Simple);
        CheckLength(name.Full);
        if (Primitive(name.Full) is not null) throw Reject($"The name '{name.Full}' belongs to a primitive type");
        AvroType type = new(kind)
        {
            Name = name,
            IsError = json.StringOf("type") == "error",
            Doc = json.StringOf("doc"),
            Aliases = [.. AliasesOf(json).Select(alias => AvroName.Of(alias, name.Namespace)).Distinct()],
            Properties = PropertiesOf(json, kind == AvroKind.Enum ? EnumAttributes : TypeAttributes),
        };

        // Generated schemas often repeat a type that a reference defines too. Within one schema a name is defined once.
        if (_named.TryGetValue(name, out AvroType? earlier) && !_inherited.Contains(earlier)) throw Reject($"The {type} is defined twice");
        _defined.Add(type);
        return _named[name] = type;
    }

    private List<string> AliasesOf(JsonTree json) => json["aliases"] switch
    {
        null => [],
        { IsArray: true } list when list.Items.All(static item => item.IsString) => [.. list.Items.Select(item => item.Text).Distinct()],
        _ => throw Reject("The aliases must be an array of strings"),
    };

    private void CheckLength(string name)
    {
        if (name.Length > NameLengthMax) throw Reject($"The name '{Excerpt.Of(name)}' has more than {NameLengthMax} characters");
    }

    private string CheckName(string name)
    {
        CheckLength(name);
        bool isValid = name.Length > 0
            && !char.IsDigit(name[0]) && name.All(static letter => char.IsLetterOrDigit(letter) || letter == '_');
        return isValid || !_isStrict
            ? name : throw Reject($"The name '{Excerpt.Of(name)}' must have only letters, digits and underscores, and no digit first");
    }

    private void CheckDefault(AvroField field)
    {
        string? problem = _defaults.FindProblem(field);
        field.HasValidDefault = problem is null;

        // Avro for Java accepts any string as the default of an enum, so such schemas are in use.
        bool isSymbol = field.Default!.IsString && field.Type.Branches.Values.Append(field.Type).Any(type => type.Kind == AvroKind.Enum);
        if (problem is null || isSymbol) return;
        string remedy = field.Default.IsNull ? " To allow null, make the type a union with \"null\"." : "";
        InvalidDefault ??= $"The default of the field '{Excerpt.Of(field.Name)}' is invalid. {problem}{remedy}";
    }

    private InvalidSchemaException Reject(string problem) => new(
        _fieldPath.Count == 0 ? $"{problem}." : $"{problem} (field '{string.Join('.', _fieldPath.Select(name => Excerpt.Of(name)))}').");
}
