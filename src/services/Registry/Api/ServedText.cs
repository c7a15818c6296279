using System.Text.RegularExpressions;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Api;

/// <summary>The text of a schema in a response: the stored one, unless a format is asked for or clients could not read it.</summary>
/// <param name="format">The query parameter. One that the schema's type does not have has no effect, as clients expect.</param>
internal sealed partial class ServedText(string? format)
{
    public bool IsResolved(SchemaSource source) => format == "resolved" && source is { Type: SchemaTypes.Avro, References.Count: > 0 };

    public bool NeedsParsing(SchemaSource source) => IsResolved(source) || IsSerialized(source) || MayBeUnreadable(source);

    public string Of(Catalog catalog, StoredSchema schema)
    {
        SchemaSource source = schema.Content.Source;
        if (IsResolved(source)) return catalog.Parse(schema).ResolvedText;
        if (IsSerialized(source)) return catalog.Parse(schema).SerializedText;
        try
        {
            return MayBeUnreadable(source) ? catalog.Parse(schema).CanonicalText : source.Text;
        }
        catch (InvalidSchemaException)
        {
            // Another registry has stored it, and that one's clients may be able to read it.
            return source.Text;
        }
    }

    /// <summary>
    /// Release 0.2.0 stored the order of normalized Avro fields in capitals, and negative numbers in the culture of its host. The records
    /// stay as they are, because a GUID is a hash of the stored text.
    /// </summary>
    private static bool MayBeUnreadable(SchemaSource source) =>
        source.Type == SchemaTypes.Avro ? CapitalOrder().IsMatch(source.Text)
        : source.Type == SchemaTypes.Protobuf && ForeignMinus().IsMatch(source.Text);

    [GeneratedRegex("\"order\":\"(ASCENDING|DESCENDING|IGNORE)\"")]
    private static partial Regex CapitalOrder();

    [GeneratedRegex(@"(=|:|reserved) [\u2212\u200E\u200F\u061C]")]
    private static partial Regex ForeignMinus();

    private bool IsSerialized(SchemaSource source) => format == "serialized" && source.Type == SchemaTypes.Protobuf;
}
