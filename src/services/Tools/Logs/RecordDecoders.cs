using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>Decodes a record's key and value to text; a null is not printed.</summary>
internal interface IRecordDecoder
{
    (string? Key, string? Value) Read(RecordView record);
}

/// <summary>Keys and values as text or numbers.</summary>
internal sealed class PlainDecoder(string? keyClass, string? valueClass) : IRecordDecoder
{
    private readonly Records.FieldText _key = Find(keyClass);
    private readonly Records.FieldText _value = Find(valueClass);

    public (string? Key, string? Value) Read(RecordView record) =>
        (record.HasKey ? _key(record.Key) : null, record.HasValue ? _value(record.Value) : null);

    private static Records.FieldText Find(string? name) => name?.Split('.')[^1] switch
    {
        null or "StringDecoder" or "DefaultDecoder" or "ByteArrayDecoder" => Encoding.UTF8.GetString,
        "IntegerDecoder" => static bytes => $"{BinaryPrimitives.ReadInt32BigEndian(Sized(bytes, sizeof(int)))}",
        "LongDecoder" => static bytes => $"{BinaryPrimitives.ReadInt64BigEndian(Sized(bytes, sizeof(long)))}",
        _ => throw new ToolFailure(JavaOnly.Class(name!)),
    };

    private static ReadOnlySpan<byte> Sized(ReadOnlySpan<byte> bytes, int size) =>
        bytes.Length >= size ? bytes : throw new ToolFailure($"A number of {size} bytes was expected where there are {bytes.Length}");
}

/// <summary>Records of a coordinator's topic.</summary>
internal sealed class CoordinatorDecoder(CoordinatorLog log) : IRecordDecoder
{
    public (string? Key, string? Value) Read(RecordView record)
    {
        byte[] key = record.Key.ToArray();
        byte[] value = record.Value.ToArray();
        try
        {
            short type = CoordinatorRecords.ReadType(key);
            if (CoordinatorRecords.ReadKey(log, key) is not IJsonMessage known)
            {
                return ($"Unknown record type {type} at offset {record.Offset}, skipping.", null);
            }

            string keyText = $"{{\"type\":\"{type}\",\"data\":{ControlText.Json(known, 0)}}}";
            if (!record.HasValue) return (keyText, "<DELETE>");
            short version = BinaryPrimitives.ReadInt16BigEndian(value);
            string data = CoordinatorRecords.ReadValue(log, type, value) is IJsonMessage message ? Data(message, version) : "null";
            return (keyText, $"{{\"version\":\"{version}\",\"data\":{data}}}");
        }
        catch (WireFormatException problem)
        {
            return ($"Error at offset {record.Offset}, skipping. {problem.Message}", null);
        }
    }

    private static string Data(IJsonMessage message, short version)
    {
        string text = ControlText.Json(message, version);
        if (message is not GroupMetadataValue { ProtocolType: "consumer" } group) return text;
        JsonNode json = JsonNode.Parse(text)!;
        for (int i = 0; i < group.Members.Length; i++)
        {
            JsonNode member = json["members"]![i]!;
            member["subscription"] =
                Open(group.Members[i].Subscription, ConsumerProtocolSubscription.HighestVersion, ConsumerProtocolSubscription.Read)
                ?? member["subscription"]?.DeepClone();
            member["assignment"] =
                Open(group.Members[i].Assignment, ConsumerProtocolAssignment.HighestVersion, ConsumerProtocolAssignment.Read)
                ?? member["assignment"]?.DeepClone();
        }

        return json.ToJsonString();
    }

    private delegate IJsonMessage Reading(ref WireReader reader, short version);

    private static JsonNode? Open(ReadOnlyMemory<byte> bytes, short highest, Reading read)
    {
        try
        {
            WireReader reader = new(bytes);
            short version = Math.Min(reader.ReadInt16(), highest);
            return JsonNode.Parse(ControlText.Json(read(ref reader, version), version));
        }
        catch (WireFormatException)
        {
            return null;
        }
    }
}

/// <summary>Records of the metadata log.</summary>
internal sealed class MetadataDecoder : IRecordDecoder
{
    public (string? Key, string? Value) Read(RecordView record)
    {
        byte[] value = record.Value.ToArray();
        try
        {
            IMessage message = MetadataRecords.Read(value);
            WireReader reader = new(value);
            reader.ReadUnsignedVarint();
            reader.ReadUnsignedVarint();
            short version = (short)reader.ReadUnsignedVarint();
            string data = message is IJsonMessage known ? ControlText.Json(known, version) : "null";
            return (null, $"{{\"type\":\"{JavaText.Constant(message.GetType().Name)}\",\"version\":{version},\"data\":{data}}}");
        }
        catch (WireFormatException problem)
        {
            return (null, $"Error at {record.Offset}, skipping. {problem.Message}");
        }
    }
}
