namespace KafkaCompatBroker.Schemas.Values;

/// <summary>Reads the integers and byte strings that Avro and Protobuf share. A length is checked before anything is allocated.</summary>
internal sealed class ByteInput(ReadOnlyMemory<byte> bytes, ValuePath path)
{
    public ReadOnlyMemory<byte> Rest { get; private set; } = bytes;

    public ReadOnlyMemory<byte> Take(long length)
    {
        if (length < 0) throw path.Reject("has a negative length");
        if (length > Rest.Length) throw path.Reject("is cut off");
        ReadOnlyMemory<byte> taken = Rest[..(int)length];
        Rest = Rest[(int)length..];
        return taken;
    }

    public ulong Varint()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = Take(1).Span[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80) return value;
        }

        throw path.Reject("has an integer of more than ten bytes");
    }

    public long ZigZag() => FromZigZag(Varint());

    public static long FromZigZag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);
}
