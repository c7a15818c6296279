using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>
/// Confluent's formatters: keys and values as JSON. The schema of a record decides its format, whichever class was named.
/// </summary>
internal static class SchemaFormatter
{
    public static IRecordFormatter Create(ToolContext context, IReadOnlyDictionary<string, string> properties)
    {
        RegistryProperties settings = new(properties);
        SchemaRegistryClient registry = settings.Connect(context);
        string? idSeparator = settings.Flag("print.schema.ids") == true ? settings["schema.id.separator"] ?? "\t" : null;
        bool keepsFieldNames = settings.Flag("preserve.json.field.name") == true;
        return new FieldFormatter(context, properties, Decode);

        string Decode(ReadOnlySpan<byte> bytes)
        {
            if (!WireFormat.TryReadSchemaId(bytes, out int id))
            {
                throw new ToolFailure("Unknown magic byte! The key or value has no schema id. For a key, set key.deserializer.");
            }

            byte[] payload = [.. bytes[WireFormat.HeaderLength..]];
            return RegistryProperties.Run($"Schema id {id}", () =>
            {
                ParsedSchema schema = registry.GetSchemaAsync(id).AsTask().GetAwaiter().GetResult();
                bool isReadable = schema.Type == SchemaTypes.Protobuf && keepsFieldNames;
                string json = schema.Decode(payload, isReadable ? JsonStyle.Readable : JsonStyle.Standard);
                return idSeparator is null ? json : $"{json}{idSeparator}{id}";
            });
        }
    }
}
