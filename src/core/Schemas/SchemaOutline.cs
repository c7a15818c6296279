using KafkaCompatBroker.Schemas.Protobuf;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas;

/// <summary>Tells most schemas apart without reading their references, which may be a thousand times their size.</summary>
public static class SchemaOutline
{
    /// <summary>A hash, valid in this process, that is equal for schemas with one <see cref="ParsedSchema.Fingerprint"/>.</summary>
    /// <exception cref="InvalidSchemaException">The text is malformed.</exception>
    public static int Of(SchemaSource source, WorkBudget? budget = null) => source.Type switch
    {
        SchemaTypes.Avro => OfAvroFields(JsonTree.ParseSchema(source.Text, budget)),
        SchemaTypes.Protobuf => ProtobufSchema.OutlineOf(source.Text, budget ?? new()),
        _ => Json.SchemaNode.KeyOf(JsonTree.ParseSchema(source.Text, budget)).GetHashCode(StringComparison.Ordinal),
    };

    private static int OfAvroFields(JsonTree json)
    {
        int hash = 0;
        foreach (JsonTree field in json["fields"]?.Items ?? []) hash += HashCode.Combine(field.StringOf("name"));
        foreach (JsonTree child in json.Items.Concat(json.Members.Values)) hash += OfAvroFields(child);
        return hash;
    }
}
