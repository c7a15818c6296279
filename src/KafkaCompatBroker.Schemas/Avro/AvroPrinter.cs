using System.Globalization;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Avro;

/// <summary>
/// Prints a schema as Avro for Java does, which is the canonical text, or in Confluent's normalized form. A named type is printed in
/// full at its first use; later uses, and the types of referenced schemas, are printed by name.
/// </summary>
internal sealed class AvroPrinter
{
    private readonly JsonOutput _output = new(SchemaLimits.TotalTextLength);
    private readonly HashSet<AvroType> _printed;
    private readonly bool _isNormalized;

    private AvroPrinter(IEnumerable<AvroType> referenced, bool isNormalized) => (_printed, _isNormalized) = ([.. referenced], isNormalized);

    public static string Print(AvroType root, IEnumerable<AvroType> referenced, bool isNormalized)
    {
        AvroPrinter printer = new(referenced, isNormalized);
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
        if (type.Kind == AvroKind.Union)
        {
            _output.Open('[');
            foreach (AvroType branch in type.Branches.Values) Type(branch, space);
            _output.Close(']');
        }
        else if (type.Name is { } name)
        {
            if (!_printed.Add(type)) _output.String(_isNormalized ? name.Full : name.RelativeTo(space));
            else if (_isNormalized) Normalized(type, name, space);
            else Canonical(type, name, space);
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
    }

    private void Canonical(AvroType type, AvroName name, string space)
    {
        _output.Open('{').Name("type").String(type.IsError ? "error" : type.Keyword).Name("name").String(name.Simple);
        Optional("namespace", name.Namespace == space ? null : name.Namespace);
        Optional("doc", type.Doc);
        Content(type);
        Optional("default", type.DefaultSymbol);
        Properties(type.Properties);
        Aliases(type.Aliases.Select(alias => AliasText(alias, name, alias.RelativeTo(name.Namespace))));
        _output.Close('}');
    }

    private void Normalized(AvroType type, AvroName name, string space)
    {
        _output.Open('{').Name("name").String(name.Full);

        // Without this the type would inherit the enclosing namespace when the text is parsed again.
        Optional("namespace", name.Namespace.Length == 0 && space.Length > 0 ? "" : null);
        _output.Name("type").String(type.Keyword);
        Content(type);
        Optional("doc", type.Doc is "" ? null : type.Doc);
        Aliases(type.Aliases.Select(alias => AliasText(alias, name, alias.Full)));
        Optional("default", type.DefaultSymbol);
        Properties(type.Properties);
        _output.Close('}');
    }

    /// <summary>An alias in the null namespace keeps its leading dot, or it would move into the namespace of its type.</summary>
    private static string AliasText(AvroName alias, AvroName owner, string text) =>
        alias.Namespace.Length == 0 && owner.Namespace.Length > 0 ? $".{text}" : text;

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
        if (_isNormalized)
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
        if (aliases.Any()) _output.Name("aliases").Strings(_isNormalized ? aliases.Order(StringComparer.Ordinal) : aliases);
    }

    private void Properties(IEnumerable<KeyValuePair<string, JsonTree>> properties)
    {
        if (_isNormalized) properties = properties.OrderBy(static property => property.Key, StringComparer.Ordinal);
        foreach ((string name, JsonTree value) in properties) Value(name, value);
    }

    private void Value(string name, JsonTree? value)
    {
        if (value is not null) _output.Name(name).Tree(value, _isNormalized, JavaLiteral);
    }

    private void Optional(string name, string? text)
    {
        if (text is not null) _output.Name(name).String(text);
    }
}
