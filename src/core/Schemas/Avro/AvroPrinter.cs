using System.Globalization;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Avro;

/// <summary>
/// Prints a schema as Avro for Java does. The normalized text also sorts aliases and properties. A named type is printed in full at its
/// first use; later uses, and the types of referenced schemas, are printed by name. The former normalized text has full names and another
/// order of keys.
/// </summary>
internal sealed class AvroPrinter(IReadOnlySet<AvroType>? referenced, bool isNormalized, bool isFormer)
{
    /// <summary>With the referenced types in full, a text can be deeper than any of its sources.</summary>
    private const int DepthMax = 3 * SchemaLimits.Depth;

    private readonly JsonOutput _output = new(SchemaLimits.TotalTextLength);
    private readonly HashSet<AvroName> _printed = [];
    private int _depth;

    /// <summary>Without <paramref name="referenced"/>, the text defines all its types.</summary>
    public static string Print(AvroType root, IReadOnlySet<AvroType>? referenced, bool isNormalized, bool isFormer = false)
    {
        AvroPrinter printer = new(referenced, isNormalized, isFormer);
        try
        {
            printer.Type(root, "");
            return printer._output.ToString();
        }
        catch (InvalidPayloadException)
        {
            throw InvalidSchemaException.TooLargeInAll();
        }
    }

    private static string JavaLiteral(string literal)
    {
        if (literal.AsSpan().IndexOfAny(".eE") < 0) return literal == "-0" ? "0" : literal;
        double number = double.Parse(literal, CultureInfo.InvariantCulture);
        return double.IsFinite(number) ? JavaNumber.Text(number) : literal;
    }

    private void Type(AvroType type, string space)
    {
        if (++_depth > DepthMax) throw new InvalidSchemaException($"With its references, the schema has more than {DepthMax} levels.");
        if (type.Kind == AvroKind.Union)
        {
            _output.Open('[');
            foreach (AvroType branch in type.Branches.Values) Type(branch, space);
            _output.Close(']');
        }
        else if (type.Name is { } name)
        {
            if (referenced?.Contains(type) == true || !_printed.Add(name)) _output.String(isFormer ? name.Full : name.RelativeTo(space));
            else if (isFormer) FormerNamed(type, name, space);
            else Named(type, name, space);
        }
        else if (type.Element is null && type.Properties.Count == 0)
        {
            _output.String(type.Keyword);
        }
        else
        {
            _output.Open('{').Name("type").String(type.Keyword);
            if (type.Element is { } element)
            {
                _output.Name(type.Kind == AvroKind.Array ? "items" : "values");
                Type(element, space);
            }

            Properties(type.Properties);
            _output.Close('}');
        }

        _depth--;
    }

    private void Named(AvroType type, AvroName name, string space)
    {
        _output.Open('{').Name("type").String(type.IsError ? "error" : type.Keyword).Name("name").String(name.Simple);
        Optional("namespace", name.Namespace == space ? null : name.Namespace);
        Optional("doc", isNormalized && type.Doc is "" ? null : type.Doc);
        Content(type);
        Optional("default", type.DefaultSymbol);
        Properties(type.Properties);
        Aliases(type.Aliases.Select(alias => AliasText(alias, name)));
        _output.Close('}');
    }

    private void FormerNamed(AvroType type, AvroName name, string space)
    {
        _output.Open('{').Name("name").String(name.Full);
        Optional("namespace", name.Namespace.Length == 0 && space.Length > 0 ? "" : null);
        _output.Name("type").String(type.Keyword);
        Content(type);
        Optional("doc", type.Doc is "" ? null : type.Doc);
        Aliases(type.Aliases.Select(alias => alias.Namespace.Length > 0 ? alias.Full : AliasText(alias, name)));
        Optional("default", type.DefaultSymbol);
        Properties(type.Properties);
        _output.Close('}');
    }

    /// <summary>An alias in the null namespace keeps its leading dot, or it would move into the namespace of its type.</summary>
    private static string AliasText(AvroName alias, AvroName owner) =>
        alias.Namespace.Length == 0 && owner.Namespace.Length > 0 ? $".{alias.Simple}" : alias.RelativeTo(owner.Namespace);

    private void Content(AvroType type)
    {
        if (type.Kind == AvroKind.Enum) _output.Name("symbols").Strings(type.Symbols.Keys);
        if (type.Kind == AvroKind.Fixed) _output.Name("size").Number(type.Size);
        if (type.Kind != AvroKind.Record) return;
        _output.Name("fields").Open('[');
        foreach (AvroField field in type.Fields.Values) Field(field, type.Name!.Namespace);
        _output.Close(']');
    }

    private void Field(AvroField field, string space)
    {
        _output.Open('{').Name("name").String(field.Name).Name("type");
        Type(field.Type, space);
        if (isFormer)
        {
            Optional("order", field.Order.ToUpperInvariant());
            Optional("doc", field.Doc);
            Aliases(field.Aliases);
            Value("default", field.Default);
        }
        else
        {
            Optional("doc", field.Doc);
            Value("default", field.Default);
            Optional("order", field.Order == AvroField.DefaultOrder ? null : field.Order);
            Aliases(field.Aliases);
        }

        Properties(field.Properties);
        _output.Close('}');
    }

    private void Aliases(IEnumerable<string> aliases)
    {
        if (aliases.Any()) _output.Name("aliases").Strings(isNormalized ? aliases.Order(StringComparer.Ordinal) : aliases);
    }

    private void Properties(IEnumerable<KeyValuePair<string, JsonTree>> properties)
    {
        if (isNormalized) properties = properties.OrderBy(static property => property.Key, StringComparer.Ordinal);
        foreach ((string name, JsonTree value) in properties) Value(name, value);
    }

    private void Value(string name, JsonTree? value)
    {
        if (value is not null) _output.Name(name).Tree(value, isNormalized, JavaLiteral);
    }

    private void Optional(string name, string? text)
    {
        if (text is not null) _output.Name(name).String(text);
    }
}
