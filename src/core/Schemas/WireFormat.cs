using System.Buffers.Binary;

namespace KafkaCompatBroker.Schemas;

/// <summary>Confluent's framing of a key or value: a zero byte, the schema id in four bytes, and the payload.</summary>
public static class WireFormat
{
    public const int HeaderLength = 5;

    /// <summary>Whether the bytes begin as a framed record does. Other data can look the same, a big-endian long for example.</summary>
    public static bool TryReadSchemaId(ReadOnlySpan<byte> bytes, out int schemaId)
    {
        schemaId = bytes.Length >= HeaderLength && bytes[0] == 0 ? BinaryPrimitives.ReadInt32BigEndian(bytes[1..]) : 0;
        return schemaId > 0;
    }

    public static byte[] Frame(int schemaId, ReadOnlySpan<byte> payload)
    {
        byte[] framed = new byte[HeaderLength + payload.Length];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), schemaId);
        payload.CopyTo(framed.AsSpan(HeaderLength));
        return framed;
    }
}
