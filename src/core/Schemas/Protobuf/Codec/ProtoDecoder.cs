using System.Text;
using KafkaCompatBroker.Schemas.Values;
using static System.FormattableString;

namespace KafkaCompatBroker.Schemas.Protobuf.Codec;

/// <summary>Converts a message to Protobuf's JSON mapping, with default values. Unknown fields are skipped.</summary>
internal sealed class ProtoDecoder(IReadOnlyDictionary<string, ProtoMessage> messages, JsonStyle style, int lengthMax, WorkBudget budget)
{
    private readonly ValuePath _path = new(budget);
    private readonly JsonOutput _output = new(lengthMax, budget);

    public string Decode(ProtoMessage type, ReadOnlyMemory<byte> bytes)
    {
        Message(type, bytes);
        return _output.ToString();
    }

    private static string Text(WireValue value) => Encoding.UTF8.GetString(value.Bytes.Span);

    private static string? Time(WellKnownKind kind, long seconds, int nanos)
    {
        if (kind == WellKnownKind.Timestamp) return IsoTime.Format(seconds, nanos) is { } text ? $"{text}Z" : null;
        if (Math.Abs((long)nanos) >= IsoTime.NanosPerSecond || Math.Sign(seconds) * Math.Sign(nanos) < 0) return null;
        return Invariant($"{(seconds == 0 && nanos < 0 ? "-" : "")}{seconds}{IsoTime.Fraction(Math.Abs(nanos))}s");
    }

    // Each value takes a character or more, so the output is too long before a dropped one is missed.
    private WireMessage Read(ProtoMessage type, ReadOnlyMemory<byte> bytes) =>
        WireMessage.Read(type, bytes, _path, repeatedMax: lengthMax);

    private void Message(ProtoMessage type, ReadOnlyMemory<byte> bytes)
    {
        WireMessage message = Read(type, bytes);
        if (WellKnown(type, message)) return;
        _output.Open('{');
        Members(type, message);
        _output.Close('}');
    }

    private void Members(ProtoMessage type, WireMessage message)
    {
        foreach (ProtoField field in message.Present.Union(type.ImplicitFields).OrderBy(static field => field.Number))
        {
            _output.Name(style == JsonStyle.Readable ? field.Name : field.JsonName);
            Field(field, message);
        }
    }

    /// <summary>Returns false if the message has no form of its own, or a value that this form cannot express.</summary>
    private bool WellKnown(ProtoMessage type, WireMessage message)
    {
        switch (WellKnownKinds.Of(type))
        {
            case WellKnownKind.Wrapper:
                Field(type.Fields[1], message);
                return true;
            case WellKnownKind.Value:
                Field(message.Present.FirstOrDefault(type.Fields[1]), message);
                return true;
            case WellKnownKind.FieldMask:
                _output.String(string.Join(',', message.All(type.Fields[1]).Select(static path => ProtoFile.JsonNameOf(Text(path)))));
                return true;
            case (WellKnownKind.Timestamp or WellKnownKind.Duration) and var kind
                when Time(kind, (long)message.Single(type.Fields[1]).Bits, (int)message.Single(type.Fields[2]).Bits) is { } text:
                _output.String(text);
                return true;
            case WellKnownKind.Any
                when Text(message.Single(type.Fields[1])) is var url && messages.GetValueOrDefault(url.Split('/')[^1]) is { } packed:
                ReadOnlyMemory<byte> bytes = message.Single(type.Fields[2]).Bytes;
                bool isPlain = WellKnownKinds.Of(packed) == WellKnownKind.None;
                _path.Enter("value");
                _output.Open('{').Name("@type").String(url);
                if (!isPlain) _output.Name("value");
                if (isPlain) Members(packed, Read(packed, bytes));
                else Message(packed, bytes);
                _output.Close('}');
                _path.Leave();
                return true;
            default:
                return false;
        }
    }

    private void Field(ProtoField field, WireMessage message)
    {
        _path.Enter(field.Name);
        if (field.IsRepeated)
        {
            _output.Open(field.IsMap ? '{' : '[');
            foreach (WireValue value in message.All(field))
            {
                if (field.IsMap) Entry(field.Message!, Read(field.Message!, value.Bytes));
                else Value(field, value);
            }

            _output.Close(field.IsMap ? '}' : ']');
        }
        else
        {
            Value(field, message.Single(field));
        }

        _path.Leave();
    }

    private void Entry(ProtoMessage type, WireMessage entry)
    {
        WireValue key = entry.Single(type.Fields[1]);
        _output.Name(type.Fields[1].Type switch
        {
            FieldType.String => Text(key),
            FieldType.Bool => key.Bits != 0 ? "true" : "false",
            var integer => Invariant($"{key.AsInteger(integer)}"),
        });
        Value(type.Fields[2], entry.Single(type.Fields[2]));
    }

    private void Value(ProtoField field, WireValue value)
    {
        if (field.Message is { } type)
        {
            Message(type, value.Bytes);
            return;
        }

        _ = field.Type switch
        {
            FieldType.String => _output.String(Text(value)),
            FieldType.Bytes => _output.String(Convert.ToBase64String(value.Bytes.Span)),
            FieldType.Bool => _output.Literal(value.Bits != 0 ? "true" : "false"),
            FieldType.Float => _output.Number(BitConverter.UInt32BitsToSingle((uint)value.Bits)),
            FieldType.Double => _output.Number(BitConverter.UInt64BitsToDouble(value.Bits)),
            FieldType.Enum when field.Enum!.FullName == WellKnownKinds.NullValue => _output.Literal("null"),
            FieldType.Enum when field.Enum!.Names.TryGetValue((int)value.Bits, out string? name) => _output.String(name),
            FieldType.Int64 or FieldType.Uint64 or FieldType.Sint64 or FieldType.Fixed64 or FieldType.Sfixed64 =>
                _output.String(Invariant($"{value.AsInteger(field.Type)}")),
            _ => _output.Number((long)value.AsInteger(field.Type)),
        };
    }
}
