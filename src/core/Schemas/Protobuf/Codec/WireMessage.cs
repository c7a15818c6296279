using System.Buffers.Binary;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Protobuf.Codec;

internal enum WireType { Varint, Fixed64, Length, StartGroup, EndGroup, Fixed32 }

/// <summary>One value in Protobuf's binary encoding: the bits of a number, or the bytes of a string or a message.</summary>
internal readonly record struct WireValue(ulong Bits, ReadOnlyMemory<byte> Bytes = default)
{
    public static WireValue Of(ReadOnlyMemory<byte> bytes) => new(0, bytes);

    public Int128 AsInteger(FieldType type) => type switch
    {
        FieldType.Int32 or FieldType.Sfixed32 or FieldType.Enum => (int)Bits,
        FieldType.Uint32 or FieldType.Fixed32 => (uint)Bits,
        FieldType.Int64 or FieldType.Sfixed64 => (long)Bits,
        FieldType.Sint32 => ByteInput.FromZigZag((uint)Bits),
        FieldType.Sint64 => ByteInput.FromZigZag(Bits),
        _ => Bits,
    };

    /// <summary>Null if the type cannot hold the number.</summary>
    public static WireValue? OfInteger(FieldType type, Int128 number)
    {
        WireValue value = new((ulong)(type is FieldType.Sint32 or FieldType.Sint64 ? (number << 1) ^ (number >> 127) : number));
        return value.AsInteger(type) == number ? value : null;
    }

    public static WireValue OfReal(FieldType type, double number) =>
        new(type == FieldType.Float ? BitConverter.SingleToUInt32Bits((float)number) : BitConverter.DoubleToUInt64Bits(number));
}

/// <summary>One level of a message in the binary encoding. Nested messages stay bytes.</summary>
internal sealed class WireMessage
{
    private readonly Dictionary<ProtoField, List<WireValue>> _values = [];
    private readonly Dictionary<string, ProtoField> _oneofs = [];

    public IEnumerable<ProtoField> Present => _values.Keys;

    /// <param name="repeatedMax">Further values of a repeated field are dropped, for a caller that could not show them anyway.</param>
    public static WireMessage Read(
        ProtoMessage type, ReadOnlyMemory<byte> bytes, ValuePath path, bool hasExtensions = false, int repeatedMax = int.MaxValue)
    {
        WireMessage message = new();
        ByteInput input = new(bytes, path);
        path.Charge(2 + bytes.Length / 64);
        while (!input.Rest.IsEmpty)
        {
            (int number, WireType wire) = ReadTag(input, path);
            WireValue value = ReadValue(input, wire, path);
            ProtoField? field = type.Fields.GetValueOrDefault(number) ?? (hasExtensions ? type.Extensions.GetValueOrDefault(number) : null);
            if (field is null) continue;
            if (wire == WireTypeOf(field.Type))
            {
                Keep(field, value);
                continue;
            }

            if (wire != WireType.Length || !field.IsRepeated || !field.IsNumeric)
            {
                throw path.Reject($"has '{field.Name}' with another type");
            }

            ByteInput packed = new(value.Bytes, path);
            while (!packed.Rest.IsEmpty) Keep(field, ReadValue(packed, WireTypeOf(field.Type), path));
        }

        return message;

        void Keep(ProtoField field, WireValue value)
        {
            if (!field.IsRepeated || message.All(field).Count < repeatedMax) message.Add(field, value);
        }
    }

    /// <summary>The values of one field of a message whose type is not at hand.</summary>
    public static List<WireValue> Scan(ReadOnlyMemory<byte> bytes, int field, ValuePath path)
    {
        List<WireValue> values = [];
        ByteInput input = new(bytes, path);
        path.Charge(bytes.Length / 16);
        while (!input.Rest.IsEmpty)
        {
            (int number, WireType wire) = ReadTag(input, path);
            WireValue value = ReadValue(input, wire, path);
            if (number == field) values.Add(value);
        }

        return values;
    }

    public IReadOnlyList<WireValue> All(ProtoField field) => _values.GetValueOrDefault(field) ?? [];

    /// <summary>
    /// The value of a field that is not repeated: the last one, or for a message all parts merged. Zero if there is none.
    /// </summary>
    public WireValue Single(ProtoField field) => All(field) switch
    {
        [] => new WireValue((ulong)(field.Enum?.Names.GetAt(0).Key ?? 0)),
        { Count: > 1 } parts when field.Message is not null =>
            WireValue.Of(parts.SelectMany(static part => part.Bytes.ToArray()).ToArray()),
        [.., var last] => last,
    };

    public void Add(ProtoField field, WireValue value)
    {
        if (field.Oneof is { } oneof)
        {
            if (_oneofs.TryGetValue(oneof, out ProtoField? earlier) && earlier != field) _values.Remove(earlier);
            _oneofs[oneof] = field;
        }

        if (_values.TryGetValue(field, out List<WireValue>? values)) values.Add(value);
        else _values[field] = [value];
    }

    /// <summary>Writes the fields in the order of their numbers, and omits default values, as generated code does.</summary>
    public byte[] ToBytes(bool omitsDefaults = true)
    {
        List<byte> output = [];
        foreach ((ProtoField field, List<WireValue> values) in _values.OrderBy(static pair => pair.Key.Number))
        {
            WireType wire = WireTypeOf(field.Type);
            if (field.IsRepeated && field.IsNumeric && field.IsPacked)
            {
                List<byte> packed = [];
                foreach (WireValue value in values) WriteValue(packed, wire, value);
                Write(output, field.Number, WireType.Length, WireValue.Of(packed.ToArray()));
            }
            else if (!omitsDefaults || field.IsRepeated || field.HasPresence || values is not [{ Bits: 0, Bytes.IsEmpty: true }])
            {
                foreach (WireValue value in values) Write(output, field.Number, wire, value);
            }
        }

        return [.. output];
    }

    private static WireType WireTypeOf(FieldType type) => type switch
    {
        FieldType.Double or FieldType.Fixed64 or FieldType.Sfixed64 => WireType.Fixed64,
        FieldType.Float or FieldType.Fixed32 or FieldType.Sfixed32 => WireType.Fixed32,
        FieldType.String or FieldType.Bytes or FieldType.Message => WireType.Length,
        FieldType.Group => WireType.StartGroup,
        _ => WireType.Varint,
    };

    private static (int Number, WireType Wire) ReadTag(ByteInput input, ValuePath path) =>
        input.Varint() is >= 8 and <= uint.MaxValue and var tag
            ? ((int)(tag >> 3), (WireType)(tag & 7)) : throw path.Reject("has an invalid tag");

    private static WireValue ReadValue(ByteInput input, WireType wire, ValuePath path)
    {
        path.Charge(1);
        return wire switch
        {
            WireType.Varint => new(input.Varint()),
            WireType.Fixed64 => new(BinaryPrimitives.ReadUInt64LittleEndian(input.Take(sizeof(ulong)).Span)),
            WireType.Fixed32 => new(BinaryPrimitives.ReadUInt32LittleEndian(input.Take(sizeof(uint)).Span)),
            WireType.Length => WireValue.Of(input.Take((long)input.Varint())),
            WireType.StartGroup => WireValue.Of(ReadGroup(input, path)),
            _ => throw path.Reject("has an invalid tag"),
        };
    }

    private static ReadOnlyMemory<byte> ReadGroup(ByteInput input, ValuePath path)
    {
        ReadOnlyMemory<byte> start = input.Rest;
        for (int open = 1; ;)
        {
            int length = start.Length - input.Rest.Length;
            WireType wire = ReadTag(input, path).Wire;
            if (wire == WireType.StartGroup) open++;
            else if (wire != WireType.EndGroup) ReadValue(input, wire, path);
            else if (--open == 0) return start[..length];
        }
    }

    public static void Write(List<byte> output, int number, WireType wire, WireValue value)
    {
        output.AddVarint((ulong)number << 3 | (uint)wire);
        WriteValue(output, wire, value);
        if (wire == WireType.StartGroup) output.AddVarint((ulong)number << 3 | (uint)WireType.EndGroup);
    }

    private static void WriteValue(List<byte> output, WireType wire, WireValue value)
    {
        if (wire == WireType.Varint) output.AddVarint(value.Bits);
        if (wire is WireType.Fixed32 or WireType.Fixed64) output.AddLittleEndian(value.Bits, wire == WireType.Fixed32 ? 4 : 8);
        if (wire == WireType.Length) output.AddVarint((ulong)value.Bytes.Length);
        output.AddRange(value.Bytes.Span);
    }
}
