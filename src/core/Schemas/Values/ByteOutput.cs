namespace KafkaCompatBroker.Schemas.Values;

/// <summary>Writes the integers that Avro and Protobuf share.</summary>
internal static class ByteOutput
{
    public static void AddVarint(this List<byte> output, ulong value)
    {
        for (; value >= 0x80; value >>= 7) output.Add((byte)(value | 0x80));
        output.Add((byte)value);
    }

    public static void AddZigZag(this List<byte> output, long value) => output.AddVarint((ulong)((value << 1) ^ (value >> 63)));

    public static void AddLittleEndian(this List<byte> output, ulong value, int length)
    {
        for (int index = 0; index < length; index++) output.Add((byte)(value >> (8 * index)));
    }
}
