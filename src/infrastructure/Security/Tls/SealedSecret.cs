using System.Buffers.Binary;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>
/// Finds the end of a secret key in a JCEKS store, so that the entries behind it can be read. The key is a serialized Java object without
/// a length, whose fields are all strings and byte arrays. Nothing of it is interpreted.
/// </summary>
internal ref struct SealedSecret
{
    private const byte Null = 0x70;
    private const byte Reference = 0x71;
    private const byte ClassDescription = 0x72;
    private const byte Instance = 0x73;
    private const byte Text = 0x74;
    private const byte ByteArray = 0x75;
    private const int HeaderBytes = 4;
    private const int DepthMax = 8;

    private ReadOnlySpan<byte> _rest;

    private SealedSecret(ReadOnlySpan<byte> bytes) => _rest = bytes;

    /// <summary>How many bytes the object at the start has.</summary>
    /// <exception cref="FormatException">It is damaged.</exception>
    public static int LengthOf(ReadOnlySpan<byte> bytes)
    {
        SealedSecret reader = new(bytes);
        reader.Take(HeaderBytes);
        reader.SkipValue(depth: 0);
        return bytes.Length - reader._rest.Length;
    }

    /// <summary>For the description of a class, gives the number of its fields and of those it inherits; otherwise 0.</summary>
    private int SkipValue(int depth)
    {
        switch (depth < DepthMax ? Take(1)[0] : 0)
        {
            case Null:
                return 0;
            case Reference:
                Take(sizeof(int));
                return 0;
            case Text:
                Take(Length());
                return 0;
            case ByteArray:
                SkipValue(depth + 1);
                Take(BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int))));
                return 0;
            case Instance:
                for (int fields = SkipValue(depth + 1); fields > 0; fields--) SkipValue(depth + 1);
                return 0;
            case ClassDescription:
                return SkipClass(depth);
            default:
                throw new FormatException("a secret key of the store is damaged");
        }
    }

    // Name, version, flags, fields (type code, name, type), the end of annotations, and the base class.
    private int SkipClass(int depth)
    {
        Take(Length() + sizeof(long) + 1);
        int fields = Length();
        for (int field = 0; field < fields; field++)
        {
            Take(1);
            Take(Length());
            SkipValue(depth + 1);
        }

        Take(1);
        return fields + SkipValue(depth + 1);
    }

    private int Length() => BinaryPrimitives.ReadUInt16BigEndian(Take(sizeof(ushort)));

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count < 0 || count > _rest.Length) throw new FormatException("the keystore ends too early");
        ReadOnlySpan<byte> taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }
}
