using System.Buffers;
using System.Buffers.Binary;
using System.Text.Encodings.Web;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>
/// Formats the records of a coordinator's topic as JSON objects, which Apache Kafka's tools concatenate without line feeds.
/// </summary>
/// <param name="log">The coordinator that writes the topic.</param>
/// <param name="isShown">Chooses records by the type of their keys.</param>
internal sealed class CoordinatorFormatter(CoordinatorLog log, Func<short, bool> isShown) : IRecordFormatter
{
    private static readonly JsonWriterOptions Form = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public void Write(IBufferWriter<byte> output, TopicPartition partition, RecordBatchView batch, RecordView record, short deliveryCount)
    {
        if (!record.HasKey) return;
        byte[] keyBytes = record.Key.ToArray();
        byte[]? valueBytes = record.HasValue ? record.Value.ToArray() : null;
        try
        {
            short type = CoordinatorRecords.ReadType(keyBytes);
            if (!isShown(type) || CoordinatorRecords.ReadKey(log, keyBytes) is not IJsonMessage key) return;
            using Utf8JsonWriter json = new(output, Form);
            json.WriteStartObject();
            json.WriteStartObject("key");
            json.WriteNumber("type", type);
            json.WritePropertyName("data");
            key.WriteJson(json, 0);
            json.WriteEndObject();
            if (valueBytes is null) json.WriteNull("value");
            else WriteValue(json, type, valueBytes);
            json.WriteEndObject();
        }
        catch (WireFormatException problem)
        {
            throw new ToolFailure($"Could not read record at offset {record.Offset} due to: {problem.Message}");
        }
    }

    private void WriteValue(Utf8JsonWriter json, short type, byte[] bytes)
    {
        short version = BinaryPrimitives.ReadInt16BigEndian(bytes);
        json.WriteStartObject("value");
        json.WriteNumber("version", version);
        json.WritePropertyName("data");
        if (CoordinatorRecords.ReadValue(log, type, bytes) is IJsonMessage value) value.WriteJson(json, version);
        else json.WriteStringValue("unknown");
        json.WriteEndObject();
    }
}
