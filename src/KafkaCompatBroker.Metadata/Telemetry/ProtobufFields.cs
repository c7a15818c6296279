using System.Buffers.Binary;

namespace KafkaCompatBroker.Metadata.Telemetry;

/// <summary>Iterates over the fields of one Protocol Buffers message.</summary>
internal ref struct ProtobufFields(ReadOnlySpan<byte> message)
{
    private const int Varint = 0;
    private const int Fixed64 = 1;
    private const int Sized = 2;
    private const int Fixed32 = 5;

    private ReadOnlySpan<byte> _rest = message;

    /// <summary>The current field number.</summary>
    public ulong Field { get; private set; }

    /// <summary>The bits of a numeric field; 0 for other fields.</summary>
    public ulong Bits { get; private set; }

    /// <summary>A text or a message; empty for a number.</summary>
    public ReadOnlySpan<byte> Bytes { get; private set; }

    /// <summary>Advances to the next field with the given number; false at the end.</summary>
    public bool Next(ulong field)
    {
        while (Next())
        {
            if (Field == field) return true;
        }

        return false;
    }

    /// <summary>Goes to the next field; false at the end.</summary>
    /// <exception cref="FormatException">The bytes are not a valid message.</exception>
    public bool Next()
    {
        if (_rest.IsEmpty) return false;
        ulong tag = ReadVarint();
        Field = tag >> 3;
        Bytes = (tag & 7) == Sized ? Take(ReadVarint()) : default;
        Bits = (tag & 7) switch
        {
            Varint => ReadVarint(),
            Fixed64 => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong))),
            Fixed32 => BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint))),
            Sized => 0,
            _ => throw new FormatException($"Field {Field} has an unknown wire type."),
        };
        return true;
    }

    private ulong ReadVarint()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = Take(1)[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80) return value;
        }

        throw new FormatException("A varint is too long.");
    }

    private ReadOnlySpan<byte> Take(ulong count)
    {
        if (count > (ulong)_rest.Length) throw new FormatException("The message ends inside a field.");
        ReadOnlySpan<byte> taken = _rest[..(int)count];
        _rest = _rest[(int)count..];
        return taken;
    }
}
